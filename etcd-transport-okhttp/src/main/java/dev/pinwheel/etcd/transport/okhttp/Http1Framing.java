package dev.pinwheel.etcd.transport.okhttp;

import java.util.regex.Pattern;

/** Finds the end of an HTTP/1.1 response, by the same rules as OkHttp. Not safe for use by many threads. */
final class Http1Framing {
    private static final int MAX_LINE_LENGTH = 100; // Longer lines are truncated, because they don't affect framing.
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
    private String method = "";
    private String status = "";
    private boolean chunked;
    private long left = UNKNOWN; // Bytes remaining in the body or chunk.
    private boolean announcesClose;

    /** Starts parsing a new response at the next byte. {@code requested} is the request's HTTP method. */
    void expectResponse(String requested) {
        method = requested;
        part = Part.STATUS_LINE;
    }

    /** Whether all expected responses have ended. */
    boolean isComplete() {
        return part == Part.NO_RESPONSE;
    }

    /** Whether a response included {@code Connection: close}. */
    boolean announcesClose() {
        return announcesClose;
    }

    /** Reads bytes until the response ends. Returns the index of the first byte after it, or else {@code end}. */
    int follow(byte[] bytes, int from, int end) {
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
        return at;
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
            case BODY, CHUNK, NO_RESPONSE -> throw new IllegalStateException("cannot parse a line in state " + part);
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
            announcesClose |= CLOSE.matcher(value()).find(); // OkHttp misses "close" in a list of values.
        }
        return Part.HEADERS;
    }

    /** Whether the current line starts with {@code name}, ignoring case. Avoids allocating a string per line. */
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
        // After CONNECT, OkHttp reads a body only if it has a Content-Length.
        boolean isTunnel = method.equals("CONNECT");
        if (status.startsWith("1")) {
            return Part.STATUS_LINE; // The response was an interim one.
        }
        if (method.equals("HEAD")) {
            return Part.NO_RESPONSE;
        }
        if (chunked && !isTunnel) {
            return Part.CHUNK_SIZE;
        }
        if (left == UNKNOWN) {
            boolean isEmpty = isTunnel || status.equals("204") || status.equals("304");
            left = isEmpty ? 0 : Long.MAX_VALUE; // Without a length, the body runs until EOF.
        }
        return left == 0 ? Part.NO_RESPONSE : Part.BODY;
    }

    private Part afterChunkSize() {
        left = 0;
        for (int i = 0; i < line.length() && Character.digit(line.charAt(i), 16) >= 0; i++) {
            left = left << 4 | Character.digit(line.charAt(i), 16);
        }
        return left > 0 ? Part.CHUNK : Part.TRAILERS;
    }
}
