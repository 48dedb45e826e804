package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Headers;
import java.util.List;
import java.util.Optional;

/** A validated request line and headers. */
record RequestHead(RequestLine line, Headers headers) {

    static RequestHead of(RequestLine line, Headers headers) throws RefusedException {
        List<String> hosts = headers.all("Host");
        if (hosts.isEmpty() && line.version() == HttpVersion.HTTP_1_1) {
            throw new RefusedException(Refusal.badRequest("missing required Host header"));
        }
        if (hosts.size() > 1) {
            throw new RefusedException(Refusal.BAD_REQUEST);
        }
        if (!hosts.stream().allMatch(Syntax::isHost)) {
            throw new RefusedException(Refusal.badRequest("malformed Host header"));
        }
        if (!headers.first("Expect").orElse("").isEmpty() && !headers.hasToken("Expect", "100-continue")) {
            throw new RefusedException(Refusal.response("417 Expectation Failed"));
        }
        return new RequestHead(line, headers);
    }

    boolean expectsContinue() {
        return line.version() == HttpVersion.HTTP_1_1 && headers.hasToken("Expect", "100-continue");
    }

    /** Returns a parser for the body of this request. */
    BodyParser newBodyParser(RequestBody body) throws RefusedException {
        if (line.version() == HttpVersion.HTTP_1_1 && headers.contains("Transfer-Encoding")) {
            if (!headers.all("Transfer-Encoding").stream().allMatch("chunked"::equalsIgnoreCase)) {
                throw new RefusedException(
                        new Refusal.WithResponse("501 Not Implemented", "Unsupported transfer encoding"));
            }
            return new ChunkedParser(body);
        }
        return BodyParser.ofLength(body, contentLength());
    }

    ServerRequest withBody(String body, Optional<String> error) {
        return new ServerRequest(line.method(), line.target(), line.version(), headers, body, error);
    }

    private long contentLength() throws RefusedException {
        List<String> lengths = headers.all("Content-Length").stream().distinct().toList();
        if (lengths.isEmpty() || lengths.equals(List.of(""))) {
            return 0;
        }
        if (lengths.size() > 1
                || !Syntax.isDigits(lengths.get(0))
                || lengths.get(0).length() > 18) {
            throw new RefusedException(Refusal.BAD_REQUEST);
        }
        return Long.parseLong(lengths.get(0));
    }
}
