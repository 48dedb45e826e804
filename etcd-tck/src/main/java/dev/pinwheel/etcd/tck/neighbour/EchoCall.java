package dev.pinwheel.etcd.tck.neighbour;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.tck.fixture.Requests;
import dev.pinwheel.etcd.tck.server.RawServer;

/** A request to an {@link EchoServer}, and the body of its response. */
record EchoCall(HttpRequest request, String response) {
    static final Headers HEADERS = Headers.of("content-type", "application/grpc", "te", "trailers");

    static EchoCall of(RawServer server, int requestBytes, int addedBytes) {
        String body = RandomBodies.of(requestBytes);
        return new EchoCall(
                Requests.request("POST", server.uri("/" + addedBytes), HEADERS, body),
                body + RandomBodies.of(addedBytes));
    }
}
