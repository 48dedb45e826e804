package dev.pinwheel.etcd.embedded;

import dev.pinwheel.etcd.embedded.api.v2.V2Api;
import dev.pinwheel.etcd.embedded.api.v3.V3Api;
import dev.pinwheel.etcd.embedded.control.ActiveFaults;
import dev.pinwheel.etcd.embedded.control.RequestJournal;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcServer;
import dev.pinwheel.etcd.embedded.wire.server.HttpServer;
import dev.pinwheel.etcd.embedded.wire.server.ServerConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;

/** The configuration of one member's HTTP server. Without TLS, the server uses cleartext. */
record MemberConfig(
        String name, Optional<ServerTls> tls, RequestJournal journal, ActiveFaults faults, V2Api v2, V3Api v3) {
    /**
     * The request body limit. It exceeds the form size limit, so that an oversized form reaches the keys API and gets
     * etcd's error.
     */
    private static final int MAX_BODY = 64 * (1 << 20);

    /** Starts the member's server. */
    HttpServer start(InetSocketAddress address) throws IOException {
        ServerConfig config = ServerConfig.named("embedded-etcd-" + name)
                .withMaxBodyBytes(MAX_BODY)
                .withHttp2(v3.version(), new GrpcServer(v3.handler(name, journal, faults)));
        return HttpServer.start(address, tls.map(config::withTls).orElse(config), v2.handler(name, journal, faults));
    }

    /** Returns the URL that clients use for a member at this address. */
    static URI uri(InetSocketAddress address, Optional<ServerTls> tls) {
        String scheme = tls.isPresent() ? "https" : "http";
        return URI.create(scheme + "://" + address.getHostString() + ":" + address.getPort());
    }
}
