package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a body with chunked transfer encoding. Ignores chunk extensions and trailers. */
final class ChunkedParser implements BodyParser {
    private static final int MAX_LINE = 4_096;
    // Matches a chunk-size line. As in Go, a line without digits means zero.
    private static final Pattern SIZE = Pattern.compile("([0-9a-fA-F]{0,16})(;.*|\\s*)", Pattern.DOTALL);

    private final RequestBody body;
    private final LineBuffer line = new LineBuffer();
    private State state = State.SIZE;
    private long left;

    private enum State {
        SIZE,
        DATA,
        AFTER_DATA,
        TRAILER,
        END,
        MALFORMED
    }

    ChunkedParser(RequestBody body) {
        this.body = body;
    }

    @Override
    public boolean parse(ByteBuffer in) {
        while (!hasEnded() && in.hasRemaining()) {
            if (state == State.DATA) {
                readData(in);
            } else {
                readLine(in);
            }
        }
        return hasEnded();
    }

    @Override
    public Optional<String> error() {
        return state == State.MALFORMED ? Optional.of("malformed chunked encoding") : Optional.empty();
    }

    private boolean hasEnded() {
        return state == State.END || state == State.MALFORMED;
    }

    private void readData(ByteBuffer in) {
        int count = (int) Math.min(left, in.remaining());
        body.append(in, count);
        left -= count;
        if (left == 0) {
            state = State.AFTER_DATA;
        }
    }

    private void readLine(ByteBuffer in) {
        boolean complete = line.append(in);
        if (line.length() > MAX_LINE) {
            state = State.MALFORMED;
        } else if (complete) {
            state = after(line.next());
        }
    }

    private State after(String text) {
        return switch (state) {
            case SIZE -> afterSize(text);
            case TRAILER -> text.isEmpty() ? State.END : State.TRAILER;
            default -> text.isEmpty() ? State.SIZE : State.MALFORMED;
        };
    }

    private State afterSize(String text) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            return State.MALFORMED;
        }
        long bytes = Long.parseUnsignedLong("0" + size.group(1), 16);
        left = bytes < 0 ? Long.MAX_VALUE : bytes;
        return left == 0 ? State.TRAILER : State.DATA;
    }
}
