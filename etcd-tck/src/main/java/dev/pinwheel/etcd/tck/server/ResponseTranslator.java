package dev.pinwheel.etcd.tck.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Header;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the responses of a script, which are HTTP/1.1, into frames. Not thread-safe. */
final class ResponseTranslator {
    private static final Set<String> OF_CONNECTION = Set.of("connection", "transfer-encoding", "keep-alive", "upgrade");
    private static final long UNKNOWN = Long.MAX_VALUE;

    private enum Part {
        HEAD,
        BODY,
        CHUNK_SIZE,
        CHUNK,
        END_OF_CHUNK,
        TRAILERS,
        DONE
    }

    private final Http2Gateway gateway;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private Part part = Part.DONE;
    private int stream;
    private boolean isHead;
    private long left;

    ResponseTranslator(Http2Gateway gateway) {
        this.gateway = gateway;
    }

    void begin(int newStream, boolean isHeadRequest) {
        stream = newStream;
        isHead = isHeadRequest;
        part = Part.HEAD;
        line.reset();
    }

    /** Sends what the script has written. Returns whether the response is complete. */
    boolean add(byte[] bytes, int start, int length) throws IOException {
        int next = start;
        int end = start + length;
        while (next < end && part != Part.DONE) {
            if (part == Part.BODY || part == Part.CHUNK) {
                int size = (int) Math.min(left, end - next);
                left -= size;
                boolean isLast = left == 0 && part == Part.BODY;
                gateway.data(stream, Arrays.copyOfRange(bytes, next, next + size), isLast);
                next += size;
                if (isLast) {
                    complete();
                } else if (left == 0) {
                    part = Part.END_OF_CHUNK;
                }
            } else {
                line.write(bytes[next++]);
                readLine(line.toString(ISO_8859_1));
            }
        }
        return part == Part.DONE;
    }

    private void readLine(String text) throws IOException {
        if (part == Part.HEAD && text.endsWith("\r\n\r\n")) {
            line.reset();
            head(text.strip().split("\r\n", -1));
        } else if (part == Part.CHUNK_SIZE && text.endsWith("\r\n")) {
            line.reset();
            left = Long.parseLong(text.strip().replaceAll(";.*", ""), 16);
            part = left == 0 ? Part.TRAILERS : Part.CHUNK;
        } else if (part == Part.TRAILERS && text.endsWith("\r\n")) {
            line.reset();
            if (text.equals("\r\n")) {
                gateway.data(stream, new byte[0], true);
                complete();
            }
        } else if (part == Part.END_OF_CHUNK && text.endsWith("\r\n")) {
            line.reset();
            part = Part.CHUNK_SIZE;
        }
    }

    private void head(String[] lines) throws IOException {
        String status = lines[0].split(" ", -1)[1];
        List<Header> fields = new ArrayList<>(List.of(new Header(":status", status)));
        @Nullable String length = null;
        boolean isChunked = false;
        for (String text : Arrays.asList(lines).subList(1, lines.length)) {
            int colon = text.indexOf(':');
            String name = text.substring(0, colon).toLowerCase(Locale.ROOT);
            String value = text.substring(colon + 1).strip();
            length = name.equals("content-length") ? value : length;
            isChunked |= name.equals("transfer-encoding");
            if (!OF_CONNECTION.contains(name)) {
                fields.add(new Header(name, value));
            }
        }
        boolean isInterim = status.startsWith("1");
        boolean isEmpty = isHead || status.equals("204") || status.equals("304") || "0".equals(length);
        gateway.headers(stream, isEmpty && !isInterim, fields);
        if (isInterim) {
            return;
        } else if (isEmpty) {
            complete();
            return;
        }
        part = isChunked ? Part.CHUNK_SIZE : Part.BODY;
        left = isChunked || length == null ? UNKNOWN : Long.parseLong(length);
    }

    private void complete() throws IOException {
        part = Part.DONE;
        gateway.end(stream, Http2Peer.NO_ERROR);
    }

    /**
     * Handles the script closing its connection. An orderly close completes a body of unknown length. Any other
     * unfinished response is reset.
     */
    void close(int open, boolean isReset) throws IOException {
        if (part == Part.BODY && left > UNKNOWN / 2 && !isReset) {
            gateway.data(open, new byte[0], true);
            complete();
        } else if (part != Part.DONE) {
            part = Part.DONE;
            gateway.end(open, Http2Peer.INTERNAL_ERROR);
        }
    }
}
