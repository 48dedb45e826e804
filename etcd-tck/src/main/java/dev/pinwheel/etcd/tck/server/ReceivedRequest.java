package dev.pinwheel.etcd.tck.server;

import dev.pinwheel.etcd.spi.Headers;
import java.util.Arrays;
import java.util.List;

/**
 * A request as it was received.
 *
 * @param line the request line, without its line end
 * @param headers in the order of the wire
 * @param body without its framing, one character per byte
 */
public record ReceivedRequest(String line, Headers headers, String body) {

    static ReceivedRequest of(String head, String body) {
        List<String> lines = List.of(head.split("\r\n"));
        Headers headers =
                new Headers(lines.stream().skip(1).map(ReceivedRequest::field).toList());
        return new ReceivedRequest(lines.get(0), headers, body);
    }

    private static Headers.Field field(String line) {
        int colon = line.indexOf(':');
        return new Headers.Field(
                line.substring(0, colon), line.substring(colon + 1).strip());
    }

    public String method() {
        return word(0);
    }

    /** Path and query, as received. */
    public String target() {
        return word(1);
    }

    /** Returns the Host header, which is the authority over HTTP/2, or "". */
    public String host() {
        return Host.normalized(headers.first("Host").orElse(""));
    }

    public List<String> headerNames() {
        return headers.fields().stream().map(Headers.Field::name).toList();
    }

    private String word(int index) {
        return Arrays.asList(line.split(" ", 3)).get(index);
    }
}
