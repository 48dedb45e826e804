package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses the head of one request: the request line and the headers. */
final class HeadParser {
    private final boolean opensConnection;
    private final int maxLine;
    private final int maxHead;
    private final LineBuffer line = new LineBuffer();
    private final List<Header> fields = new ArrayList<>();
    private @Nullable RequestLine start;
    private int bytesBefore;

    private HeadParser(boolean opensConnection, int maxLine, int maxHead) {
        this.opensConnection = opensConnection;
        this.maxLine = maxLine;
        this.maxHead = maxHead;
    }

    /** Returns a parser without the extra checks of {@link #ofFirst}. */
    static HeadParser ofAny(int maxHead) {
        return new HeadParser(false, Integer.MAX_VALUE, maxHead);
    }

    /**
     * Returns a parser for the first request of a cleartext connection. etcd closes the connection if it does not start
     * with HTTP/1.
     */
    static HeadParser ofFirst(int maxLine, int maxHead) {
        return new HeadParser(true, maxLine, maxHead);
    }

    /** Parses bytes up to the end of the head, and returns it once it is complete. */
    Optional<RequestHead> parse(ByteBuffer in) throws RefusedException {
        while (in.hasRemaining()) {
            boolean complete = line.append(in);
            checkLimits();
            if (complete) {
                bytesBefore += line.size();
                String text = line.next();
                if (start == null) {
                    start = start(text);
                } else if (text.isEmpty()) {
                    return Optional.of(RequestHead.of(start, new Headers(withNames())));
                } else {
                    take(text);
                }
            }
        }
        return Optional.empty();
    }

    private void checkLimits() throws RefusedException {
        if (start == null && line.length() > maxLine) {
            throw new RefusedException(new Refusal.Reset());
        }
        if (bytesBefore + line.size() > maxHead) {
            throw new RefusedException(new Refusal.WithResponse(
                    "431 Request Header Fields Too Large", "431 Request Header Fields Too Large"));
        }
    }

    private RequestLine start(String text) throws RefusedException {
        if (opensConnection && !RequestLine.isHttp1(text)) {
            throw new RefusedException(new Refusal.Close());
        }
        return RequestLine.parse(text);
    }

    /** Parses a header line. As in Go, a header with an empty name is accepted here and dropped later. */
    private void take(String text) throws RefusedException {
        if (!Syntax.isContinuation(text)) {
            fields.add(field(text));
        } else if (fields.isEmpty()) {
            throw new RefusedException(Refusal.BAD_REQUEST);
        } else {
            Header previous = fields.removeLast();
            fields.add(
                    new Header(previous.name(), checkedValue(Syntax.trim(previous.value() + " " + Syntax.trim(text)))));
        }
    }

    private List<Header> withNames() {
        return fields.stream().filter(field -> !field.name().isEmpty()).toList();
    }

    private static Header field(String text) throws RefusedException {
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new RefusedException(Refusal.BAD_REQUEST);
        }
        String name = text.substring(0, colon);
        if (!name.isEmpty() && !Syntax.isToken(name)) {
            throw new RefusedException(Refusal.badRequest("invalid header name"));
        }
        return new Header(name, checkedValue(Syntax.trim(text.substring(colon + 1))));
    }

    private static String checkedValue(String value) throws RefusedException {
        if (!Syntax.isHeaderValue(value)) {
            throw new RefusedException(Refusal.badRequest("invalid header value"));
        }
        return value;
    }
}
