package dev.pinwheel.etcd.tck.chapter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import java.net.URI;

/** Creates servers, transports and requests for the gRPC chapters. */
final class Grpc {
    private static final Headers HEADERS = Headers.of("content-type", "application/grpc", "te", "trailers");

    private Grpc() {}

    static RawServer server(Fixture fixture, Http2Peer.FrameScript script) {
        return fixture.plain(Http2Peer.speaking(script));
    }

    static RawServer server(boolean tls, Fixture fixture, Script script) {
        return tls ? fixture.tls(fixture.certificates().server().agreeingTo("h2"), script) : fixture.plain(script);
    }

    static Transport transport(Fixture fixture) {
        return fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
    }

    /** Creates a transport that trusts the servers of the fixture. */
    static Transport tlsTransport(Fixture fixture) {
        return fixture.transport(options ->
                options.http2(Http2.PRIOR_KNOWLEDGE).tls(fixture.certificates().client()));
    }

    static Transport transport(boolean tls, Fixture fixture) {
        return tls ? tlsTransport(fixture) : transport(fixture);
    }

    /** Returns a request with a complete body, like a unary call. */
    static HttpRequest call(URI uri) {
        return HttpRequest.builder("POST", uri)
                .headers(HEADERS)
                .body("request".getBytes(ISO_8859_1))
                .build();
    }

    /** Returns a request whose body is open. */
    static HttpRequest stream(URI uri) {
        return HttpRequest.builder("POST", uri).headers(HEADERS).openBody().build();
    }
}
