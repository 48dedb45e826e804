package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a body in chunks. Ignores extensions and trailers. */
final class ChunkedParser implements BodyParser {
    private static final int MAX_LINE = 4_096;
    // Like Go, reads a line without digits as zero.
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
        END
    }

    ChunkedParser(RequestBody body) {
        this.body = body;
    }

    @Override
    public boolean parse(ByteBuffer in) throws RefusedException {
        while (state != State.END && in.hasRemaining()) {
            if (state == State.DATA) {
                readData(in);
            } else {
                readLine(in);
            }
        }
        return state == State.END;
    }

    private void readData(ByteBuffer in) {
        int count = (int) Math.min(left, in.remaining());
        body.append(in, count);
        left -= count;
        if (left == 0) {
            state = State.AFTER_DATA;
        }
    }

    private void readLine(ByteBuffer in) throws RefusedException {
        boolean complete = line.append(in);
        Syntax.require(line.length() <= MAX_LINE);
        if (complete) {
            state = after(line.next());
        }
    }

    private State after(String text) throws RefusedException {
        Syntax.require(state != State.AFTER_DATA || text.isEmpty());
        return switch (state) {
            case SIZE -> afterSize(text);
            case TRAILER -> text.isEmpty() ? State.END : State.TRAILER;
            default -> State.SIZE;
        };
    }

    private State afterSize(String text) throws RefusedException {
        Matcher size = SIZE.matcher(text);
        Syntax.require(size.matches());
        long bytes = Long.parseUnsignedLong("0" + size.group(1), 16);
        left = bytes < 0 ? Long.MAX_VALUE : bytes;
        return left == 0 ? State.TRAILER : State.DATA;
    }
}
