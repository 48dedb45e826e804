package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses the head of one request. */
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

    /** Returns a parser for any request. */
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
                    return Optional.of(RequestHead.of(start, new Headers(fields)));
                } else {
                    fields.add(field(text));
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
            throw new RefusedException(new Refusal.WithResponse("431 Request Header Fields Too Large"));
        }
    }

    private RequestLine start(String text) throws RefusedException {
        if (opensConnection && !RequestLine.isHttp1(text)) {
            throw new RefusedException(new Refusal.Close());
        }
        return RequestLine.parse(text);
    }

    private static Header field(String text) throws RefusedException {
        String[] parts = text.split(":", 2);
        Syntax.require(parts.length == 2 && Syntax.isToken(parts[0]) && Syntax.isHeaderValue(parts[1]));
        return new Header(parts[0], parts[1].strip());
    }
}
