package dev.pinwheel.etcd.transport.okhttp;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/**
 * Reads an HTTP/1.1 connection, and follows where each response ends.
 *
 * <p>OkHttp reads ahead into a buffer that it does not show. If a server sends more than one response to a request, the
 * rest stays there, and OkHttp takes it for the response to the next request. So a connection must not be reused unless
 * the received bytes end exactly where the response ends. This class finds the end by the same rules as OkHttp.
 *
 * <p>Not safe for use by many threads.
 */
final class Http1Input extends FilterInputStream {
    private static final int MAX_LINE_LENGTH = 100; // A longer one says nothing about the length of the response.
    private static final int STATUS_AT = "HTTP/1.1 ".length();
    private static final int STATUS_END = STATUS_AT + 3;
    private static final long UNKNOWN = -1;
    private static final Pattern CLOSE = Pattern.compile("(^|,)\\s*close\\s*(,|$)", Pattern.CASE_INSENSITIVE);

    /** What the next byte belongs to. */
    private enum Part {
        STATUS_LINE,
        HEADERS,
        BODY,
        CHUNK_SIZE,
        CHUNK,
        CHUNK_END,
        TRAILERS,
        NO_RESPONSE
    }

    private final StringBuilder line = new StringBuilder(MAX_LINE_LENGTH);
    private Part part = Part.NO_RESPONSE;
    private boolean headOnly;
    private String status = "";
    private boolean chunked;
    private long left = UNKNOWN; // Bytes of the body or chunk.
    private boolean unusable; // After unexpected bytes, or if the server will close the connection.
    private boolean ended;
    private long lastReadAt = System.nanoTime();

    Http1Input(InputStream received) {
        super(received);
    }

    /** Prepares for the response to a request that is about to be sent. */
    void expectResponse(String method) {
        headOnly = method.equals("HEAD");
        part = Part.STATUS_LINE;
    }

    /** Whether the last response is complete, nothing has been received after it, and it did not announce a close. */
    boolean isReusable() {
        return part == Part.NO_RESPONSE && !unusable;
    }

    /** Returns the time since bytes were received. */
    long idleNanos() {
        return System.nanoTime() - lastReadAt;
    }

    /** Whether the connection has ended or failed. */
    boolean hasEnded() {
        return ended;
    }

    /** Reads in the only way that OkHttp uses. */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        ended = true; // Unless a byte arrives.
        int count = part == Part.STATUS_LINE && line.isEmpty()
                ? InterimResponses.skip(in, bytes, offset, length)
                : in.read(bytes, offset, length);
        if (count > 0) {
            ended = false;
            lastReadAt = System.nanoTime();
            follow(bytes, offset, offset + count);
        }
        return count;
    }

    private void follow(byte[] bytes, int from, int end) {
        int at = from;
        while (at < end && part != Part.NO_RESPONSE) {
            if (part == Part.BODY || part == Part.CHUNK) {
                int some = (int) Math.min(left, end - at);
                at += some;
                left -= some;
                if (left == 0) {
                    part = part == Part.CHUNK ? Part.CHUNK_END : Part.NO_RESPONSE;
                }
            } else {
                readInLine((char) bytes[at]);
                at++;
            }
        }
        unusable |= at < end;
    }

    private void readInLine(char next) {
        if (next == '\n') {
            if (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
                line.setLength(line.length() - 1);
            }
            part = afterLine();
            line.setLength(0);
        } else if (line.length() < MAX_LINE_LENGTH) {
            line.append(next);
        }
    }

    private Part afterLine() {
        return switch (part) {
            case STATUS_LINE -> afterStatusLine();
            case HEADERS -> line.isEmpty() ? afterHead() : afterHeader();
            case CHUNK_SIZE -> afterChunkSize();
            case CHUNK_END -> Part.CHUNK_SIZE;
            case TRAILERS -> line.isEmpty() ? Part.NO_RESPONSE : Part.TRAILERS;
            case BODY, CHUNK, NO_RESPONSE -> throw new IllegalStateException(part + " has no lines");
        };
    }

    private Part afterStatusLine() {
        status = line.length() < STATUS_END ? "" : line.substring(STATUS_AT, STATUS_END);
        chunked = false;
        left = UNKNOWN;
        return Part.HEADERS;
    }

    private Part afterHeader() {
        if (isHeader("transfer-encoding:")) {
            chunked = value().equalsIgnoreCase("chunked");
        } else if (isHeader("content-length:") && HeadInterceptor.isLength(value())) {
            left = Long.parseLong(value());
        } else if (isHeader("connection:")) {
            unusable |= CLOSE.matcher(value()).find(); // OkHttp only sees "close" if it stands alone.
        }
        return Part.HEADERS;
    }

    /** Compares without making a string of each line. */
    private boolean isHeader(String name) {
        int same = 0;
        while (same < name.length()
                && same < line.length()
                && Character.toLowerCase(line.charAt(same)) == name.charAt(same)) {
            same++;
        }
        return same == name.length();
    }

    private String value() {
        return line.substring(line.indexOf(":") + 1).strip();
    }

    private Part afterHead() {
        if (status.startsWith("1")) {
            return Part.STATUS_LINE; // The response was an interim one.
        }
        if (chunked && !headOnly) {
            return Part.CHUNK_SIZE;
        }
        if (left == UNKNOWN) {
            left = status.equals("204") || status.equals("304") ? 0 : Long.MAX_VALUE; // Until the connection ends.
        }
        return headOnly || left == 0 ? Part.NO_RESPONSE : Part.BODY;
    }

    private Part afterChunkSize() {
        left = 0;
        for (int i = 0; i < line.length() && Character.digit(line.charAt(i), 16) >= 0; i++) {
            left = left << 4 | Character.digit(line.charAt(i), 16);
        }
        return left > 0 ? Part.CHUNK : Part.TRAILERS;
    }
}
