package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.ConnectionStats;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The requests that share a {@link Route} to one target, and so usually one connection. The transport has the socket,
 * and opens another one by itself if that is closed. Thread-safe.
 *
 * @param stats belongs to this connection alone, so that no two connections are equal
 */
public record Connection(Connections owner, URI target, URI endpoint, Route route, ConnectionStats stats) {
    Connection(Connections owner, URI target, long generation, ConnectionStats stats) {
        this(owner, target, Targets.endpointOf(target), routeTo(target, generation), stats);
    }

    private static Route routeTo(URI target, long generation) {
        return new Route(Targets.addressOf(target).flatMap(Connection::parse), generation);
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
    HttpRequest carry(HttpRequest http, boolean isMarked) {
        if (route.equals(Route.DEFAULT) && !isMarked) {
            return http;
        }
        return http.toBuilder()
                .route(route)
                .headers(isMarked ? http.headers().with("pinwheel-probe", "1") : http.headers())
                .build();
    }

    /** Whether new requests for the target take this connection. */
    public boolean isCurrent() {
        return owner.isCurrent(this);
    }
}
