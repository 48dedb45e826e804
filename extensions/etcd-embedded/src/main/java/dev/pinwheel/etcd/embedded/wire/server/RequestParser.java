package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses the requests of one connection. Not thread-safe. Do not use it after {@link ParseResult.Refused}. */
final class RequestParser {
    private final int maxHead;
    private final int maxBody;
    private HeadParser headParser;
    private @Nullable RequestHead head;
    private @Nullable BodyParser bodyParser;
    private RequestBody body = new RequestBody(0);

    private RequestParser(HeadParser first, int maxHead, int maxBody) {
        this.maxHead = maxHead;
        this.maxBody = maxBody;
        this.headParser = first;
    }

    /** Returns a parser for a cleartext connection, which first checks that the client is speaking HTTP/1. */
    static RequestParser ofCleartext(int maxFirstLine, int maxHead, int maxBody) {
        return new RequestParser(HeadParser.ofFirst(maxFirstLine, maxHead), maxHead, maxBody);
    }

    /** Returns a parser for a TLS connection. */
    static RequestParser ofTls(int maxHead, int maxBody) {
        return new RequestParser(HeadParser.ofAny(maxHead), maxHead, maxBody);
    }

    /** Consumes input until there is a result. Any bytes after the end of the request stay in the buffer. */
    ParseResult parse(ByteBuffer in) {
        try {
            return head == null || bodyParser == null ? parseHead(in) : parseBody(in, head, bodyParser);
        } catch (RefusedException refused) {
            return new ParseResult.Refused(refused.refusal());
        }
    }

    private ParseResult parseHead(ByteBuffer in) throws RefusedException {
        Optional<RequestHead> complete = headParser.parse(in);
        if (complete.isEmpty()) {
            return new ParseResult.Incomplete();
        }
        RequestHead found = complete.get();
        body = new RequestBody(maxBody);
        BodyParser parser = found.newBodyParser(body);
        head = found;
        bodyParser = parser;
        ParseResult result = parseBody(in, found, parser);
        boolean mustContinue = result instanceof ParseResult.Incomplete && found.expectsContinue();
        return mustContinue ? new ParseResult.AwaitsContinue() : result;
    }

    private ParseResult parseBody(ByteBuffer in, RequestHead found, BodyParser parser) {
        if (!parser.parse(in)) {
            return new ParseResult.Incomplete();
        }
        head = null;
        bodyParser = null;
        headParser = HeadParser.ofAny(maxHead);
        ServerRequest request = found.withBody(body.text(), parser.error());
        return body.isTooLarge() ? new ParseResult.BodyTooLarge(request) : new ParseResult.Complete(request);
    }
}
