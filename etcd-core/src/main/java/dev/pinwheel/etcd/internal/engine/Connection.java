package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.Evidence;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The requests that share a {@link Route} to one target, and so usually one connection. The transport has the socket,
 * and opens another one by itself if that is closed. Thread-safe.
 */
public final class Connection {
    private final Connections connections;
    private final Protocol protocol;
    private final URI target;
    private final URI endpoint;
    private final Route route;
    private final boolean hasDefaultRoute;
    private final Evidence evidence;

    Connection(Connections connections, Protocol protocol, URI target, long generation, Evidence evidence) {
        this.connections = connections;
        this.protocol = protocol;
        this.target = target;
        this.endpoint = Targets.endpointOf(target);
        this.route = new Route(Targets.addressOf(target).flatMap(Connection::parse), generation);
        this.hasDefaultRoute = route.equals(Route.DEFAULT);
        this.evidence = evidence;
    }

    /** Asks no name server, because the text is an IP address. */
    @SuppressWarnings("AddressSelection") // It is only one.
    private static Optional<InetAddress> parse(String address) {
        try {
            return Optional.of(InetAddress.getByName(address));
        } catch (UnknownHostException scopeIsGone) {
            return Optional.empty(); // The transport looks the name up.
        }
    }

    /**
     * Returns the HTTP request that takes this connection.
     *
     * @param isMarked whether it says that it is a probe, so that the embedded cluster's counted faults spare it
     */
    HttpRequest carry(Request request, String authorization, Optional<Deadline> deadline, boolean isMarked) {
        HttpRequest http = protocol.httpRequest(endpoint, request, authorization, deadline);
        if (hasDefaultRoute && !isMarked) {
            return http;
        }
        return http.toBuilder()
                .route(route)
                .headers(isMarked ? http.headers().with("pinwheel-probe", "1") : http.headers())
                .build();
    }

    /** Whether new requests for the target take this connection. */
    public boolean isCurrent() {
        return connections.isCurrent(this);
    }

    public URI target() {
        return target;
    }

    public URI endpoint() {
        return endpoint;
    }

    public Evidence evidence() {
        return evidence;
    }
}
