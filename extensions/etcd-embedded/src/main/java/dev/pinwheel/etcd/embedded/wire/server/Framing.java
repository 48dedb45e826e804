package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A response's status line and headers, and how its body is framed. As in Go, small bodies have a Content-Length, while
 * large bodies and streams are chunked.
 */
record Framing(String head, Shape shape, boolean keepsAlive) {
    // Go buffers this many bytes before it switches to chunked encoding.
    private static final int MAX_WITH_LENGTH = 2_048;
    private static final byte[] CRLF = {'\r', '\n'};
    private static final byte[] LAST_CHUNK = {'0', '\r', '\n', '\r', '\n'};
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

    enum Shape {
        EMPTY,
        PLAIN,
        /** The body ends when the connection closes. */
        UNTIL_CLOSE,
        CHUNKED
    }

    /** Returns the framing of a complete response. */
    static Framing ofWhole(ServerRequest request, ResponseHead head, int length) {
        if (length > MAX_WITH_LENGTH || definesLength(head)) {
            return ofStream(request, head);
        }
        boolean omitsLength = head.excludesBody() || (length == 0 && request.isHead());
        Headers headers =
                omitsLength ? head.headers() : head.headers().with("Content-Length", Integer.toString(length));
        return of(request, head, headers, hasNoBody(request, head) ? Shape.EMPTY : Shape.PLAIN);
    }

    /** Returns the framing of a response whose length is unknown. */
    static Framing ofStream(ServerRequest request, ResponseHead head) {
        if (hasNoBody(request, head)) {
            return of(request, head, head.headers(), Shape.EMPTY);
        }
        if (definesLength(head)) {
            return of(request, head, head.headers(), Shape.PLAIN);
        }
        if (request.version() == HttpVersion.HTTP_1_0) {
            return of(request, head, head.headers(), Shape.UNTIL_CLOSE);
        }
        return of(request, head, head.headers().with("Transfer-Encoding", "chunked"), Shape.CHUNKED);
    }

    /** Returns the complete response. */
    byte[] message(byte[] body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(head.length() + body.length + 16);
        out.writeBytes(headBytes());
        out.writeBytes(part(body));
        out.writeBytes(end());
        return out.toByteArray();
    }

    byte[] headBytes() {
        return head.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the bytes to send for a part of the body. */
    byte[] part(byte[] body) {
        if (shape == Shape.EMPTY || body.length == 0) {
            return new byte[0];
        }
        if (shape != Shape.CHUNKED) {
            return body.clone();
        }
        ByteArrayOutputStream chunk = new ByteArrayOutputStream(body.length + 16);
        chunk.writeBytes(Integer.toHexString(body.length).getBytes(StandardCharsets.US_ASCII));
        chunk.writeBytes(CRLF);
        chunk.writeBytes(body);
        chunk.writeBytes(CRLF);
        return chunk.toByteArray();
    }

    /** Returns the bytes to send after the body. */
    byte[] end() {
        return shape == Shape.CHUNKED ? LAST_CHUNK.clone() : new byte[0];
    }

    private static Framing of(ServerRequest request, ResponseHead head, Headers headers, Shape shape) {
        boolean keepsAlive = shape != Shape.UNTIL_CLOSE
                && request.bodyError().isEmpty()
                && clientKeepsAlive(request)
                && !head.headers().hasToken("Connection", "close");
        Headers all = withConnection(request, headers, keepsAlive);
        Headers dated = all.contains("Date") ? all : all.with("Date", date());
        StringBuilder text = new StringBuilder(request.version().text());
        text.append(' ').append(head.status()).append(' ').append(head.reason()).append("\r\n");
        for (Header header : dated.fields()) {
            text.append(header.name()).append(": ").append(header.value()).append("\r\n");
        }
        return new Framing(text.append("\r\n").toString(), shape, keepsAlive);
    }

    /** Returns the value of the Date header. */
    static String date() {
        return DATE.format(ZonedDateTime.now(ZoneOffset.UTC));
    }

    private static Headers withConnection(ServerRequest request, Headers headers, boolean keepsAlive) {
        boolean isDefault = keepsAlive == (request.version() == HttpVersion.HTTP_1_1);
        if (isDefault || headers.contains("Connection")) {
            return headers;
        }
        return headers.with("Connection", keepsAlive ? "keep-alive" : "close");
    }

    private static boolean clientKeepsAlive(ServerRequest request) {
        return request.version() == HttpVersion.HTTP_1_1
                ? !request.headers().hasToken("Connection", "close")
                : request.headers().hasToken("Connection", "keep-alive");
    }

    private static boolean hasNoBody(ServerRequest request, ResponseHead head) {
        return request.isHead() || head.excludesBody();
    }

    private static boolean definesLength(ResponseHead head) {
        return head.headers().contains("Content-Length") || head.headers().contains("Transfer-Encoding");
    }
}
