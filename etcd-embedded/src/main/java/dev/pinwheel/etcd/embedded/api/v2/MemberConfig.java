package dev.pinwheel.etcd.embedded.api.v2;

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
public record MemberConfig(String name, Optional<ServerTls> tls, RequestJournal journal, ActiveFaults faults) {
    /** More than the limit for forms, so that the keys API can respond with etcd's error. */
    private static final int MAX_BODY = 64 * (1 << 20);

    /** Starts the member's server. */
    public HttpServer start(InetSocketAddress address, V2Api api) throws IOException {
        ServerConfig config = ServerConfig.named("embedded-etcd-" + name)
                .withMaxBodyBytes(MAX_BODY)
                .withHttp2(api.etcdVersion(), GrpcServer.of(api.v3().handler(name, journal, faults)));
        return HttpServer.start(address, tls.map(config::withTls).orElse(config), new RequestHandler(this, api));
    }

    /** Returns the URL that clients use for a member at this address. */
    public static URI uri(InetSocketAddress address, Optional<ServerTls> tls) {
        String scheme = tls.isPresent() ? "https" : "http";
        return URI.create(scheme + "://" + address.getHostString() + ":" + address.getPort());
    }
}
