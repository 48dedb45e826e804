package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.ConnectionStats;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;

/**
 * A logical connection to one endpoint or address. It has no socket, only a {@link Route}: the transport usually sends
 * all requests with that route over one socket, and reconnects automatically if the socket is closed. Thread-safe.
 *
 * @param target the endpoint, plus one of its IP addresses if its name has several
 * @param stats the measurements of this connection. Each connection has its own object, so no two connections are equal
 */
public record Connection(Connections owner, URI target, URI endpoint, Route route, ConnectionStats stats) {
    Connection(Connections owner, URI target, long generation, int lane, ConnectionStats stats) {
        this(owner, target, Targets.endpointOf(target), routeTo(target, generation, lane), stats);
    }

    private static Route routeTo(URI target, long generation, int lane) {
        return new Route(Targets.addressOf(target).flatMap(Connection::parse), generation, lane);
    }

    private static Optional<InetAddress> parse(String address) {
        try {
            return Optional.of(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException scopeIsGone) {
            // The network interface named by the IPv6 scope ID no longer exists. Omit the address from the route, so
            // that the transport resolves the hostname itself.
            return Optional.empty();
        }
    }

    /**
     * Returns the HTTP request with this connection's route, so that the transport sends it over this connection.
     *
     * @param markAsProbe whether to add a header that marks the request as a probe. The header keeps probes from
     *     consuming the faults that a test injects into the embedded cluster
     */
    HttpRequest withRoute(HttpRequest http, boolean markAsProbe) {
        if (route.equals(Route.DEFAULT) && !markAsProbe) {
            return http;
        }
        return http.toBuilder()
                .route(route)
                .headers(markAsProbe ? http.headers().with("pinwheel-probe", "1") : http.headers())
                .build();
    }

    /**
     * Returns whether this is an extra connection for a download; see {@link Lanes}. What happens on a lane says
     * nothing about the target, because a load balancer may route it and the main connection to different members.
     */
    public boolean isLane() {
        return route.lane() != 0;
    }

    /** Returns whether new requests to the target still use this connection, meaning that it has not been replaced. */
    public boolean isCurrent() {
        return owner.isCurrent(this);
    }
}
