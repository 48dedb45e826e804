package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.request.Headers;
import java.util.List;

/** The valid head of a request. */
record RequestHead(RequestLine line, Headers headers) {

    static RequestHead of(RequestLine line, Headers headers) throws RefusedException {
        Syntax.require(
                line.version() == HttpVersion.HTTP_1_0 || headers.all("Host").size() == 1);
        return new RequestHead(line, headers);
    }

    boolean expectsContinue() {
        return line.version() == HttpVersion.HTTP_1_1 && headers.hasToken("Expect", "100-continue");
    }

    /** Returns a parser for the body of this request. */
    BodyParser newBodyParser(RequestBody body) throws RefusedException {
        if (line.version() == HttpVersion.HTTP_1_1 && headers.contains("Transfer-Encoding")) {
            Syntax.require(headers.all("Transfer-Encoding").stream().allMatch("chunked"::equalsIgnoreCase));
            return new ChunkedParser(body);
        }
        return BodyParser.ofLength(body, contentLength());
    }

    ServerRequest withBody(String body) {
        return new ServerRequest(line.method(), line.target(), line.version(), headers, body);
    }

    private long contentLength() throws RefusedException {
        List<String> lengths = headers.all("Content-Length").stream().distinct().toList();
        if (lengths.isEmpty() || lengths.equals(List.of(""))) {
            return 0;
        }
        Syntax.require(lengths.size() == 1 && lengths.get(0).matches("[0-9]{1,18}"));
        return Long.parseLong(lengths.get(0));
    }
}
