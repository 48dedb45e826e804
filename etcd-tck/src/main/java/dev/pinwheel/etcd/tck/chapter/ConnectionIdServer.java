package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.server.Http2Peer.END_STREAM;

import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Plural;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** A server that responds with the connection's sequence number, and records SNI names and Host headers. */
final class ConnectionIdServer {
    /** A request for this path blocks its connection until {@link #finish} is called. */
    static final String HELD = "/held";

    private final List<String> serverNames = new CopyOnWriteArrayList<>();
    private final List<String> hosts = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final Semaphore held = new Semaphore(0);
    private final Semaphore mayFinish = new Semaphore(0);
    private final Fixture fixture;
    private final RawServer server;

    private ConnectionIdServer(Mode mode, Fixture fixture, Optional<TlsOptions> tls) {
        this.fixture = fixture;
        Script script = connection -> serve(mode, tls.isPresent(), connection);
        server = fixture.closing(
                tls.map(options -> RawServer.tls(options, script)).orElseGet(() -> RawServer.plain(script)));
    }

    static ConnectionIdServer plain(Mode mode, Fixture fixture) {
        return new ConnectionIdServer(mode, fixture, Optional.empty());
    }

    /** Starts a server whose certificate is valid only for one name. */
    static ConnectionIdServer named(String name, Mode mode, Fixture fixture) {
        TlsOptions tls = fixture.certificates().server(CertificateSpec.server(name));
        return new ConnectionIdServer(mode, fixture, Optional.of(mode.isHttp2() ? tls.agreeingTo("h2") : tls));
    }

    private void serve(Mode mode, boolean isSecure, ServerConnection connection)
            throws IOException, InterruptedException {
        String number = String.valueOf(connections.incrementAndGet());
        if (isSecure) {
            serverNames.add(connection.serverName());
        }
        if (mode.isHttp2()) {
            Http2Peer.speaking(peer -> answerAll(peer, number)).serve(connection);
        }
        while (true) {
            ReceivedRequest request = connection.readRequest();
            received(request.headers().first("Host").orElse(""), request.target());
            connection.write(Scripts.ok(number));
        }
    }

    private void answerAll(Http2Peer peer, String number) throws IOException, InterruptedException {
        while (true) {
            int stream = peer.awaitRequest();
            received(peer.header(stream, ":authority"), peer.path(stream));
            peer.head(stream, 0);
            peer.data(stream, END_STREAM, number);
        }
    }

    private void received(String host, String path) throws InterruptedException {
        hosts.add(host);
        if (path.equals(HELD)) {
            held.release();
            mayFinish.acquire();
        }
    }

    HttpRequest get(String host, String path, Route route) {
        URI uri = URI.create(server.uri("/").getScheme() + "://" + authority(host) + path);
        return HttpRequest.builder("GET", uri).route(route).build();
    }

    String authority(String host) {
        return host + ":" + server.uri("/").getPort();
    }

    /** The SNI of each connection, or "". */
    List<String> serverNames() {
        return serverNames;
    }

    /** The Host header of each request. */
    List<String> hosts() {
        return hosts;
    }

    void awaitHeld() throws InterruptedException {
        fixture.timeouts().await(held, "the server receives the request");
    }

    void finish() {
        mayFinish.release();
    }

    void awaitOpenConnections(int count) throws InterruptedException {
        awaitOpenConnections(count, "the transport has closed the idle connections of older route generations");
    }

    void awaitOpenConnections(int count, String because) throws InterruptedException {
        fixture.timeouts()
                .await(
                        () -> server.openConnections() == count,
                        because + ", leaving " + Plural.of(count, "open connection"));
    }
}
