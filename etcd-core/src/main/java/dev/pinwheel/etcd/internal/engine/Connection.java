package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.ConnectionLimits;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;

/**
 * The requests that share a {@link Route} to one target, and so usually one connection. The transport has the socket,
 * and opens another one by itself if that is closed. Thread-safe.
 */
final class Connection {
    private final Connections connections;
    private final Protocol protocol;
    private final ClientRuntime runtime;
    private final URI target;
    private final URI endpoint;
    private final Route route;
    private final boolean hasDefaultRoute;
    private final ConnectionLimits limits;
    private final long createdAt;
    private final SilenceCheck silence;
    private final TermCheck term;
    private volatile boolean isRefusing;
    private volatile long refusingSince;

    Connection(
            Connections connections,
            Protocol protocol,
            ClientRuntime runtime,
            URI target,
            long generation,
            ConnectionLimits limits) {
        this.connections = connections;
        this.protocol = protocol;
        this.runtime = runtime;
        this.target = target;
        this.endpoint = Targets.endpointOf(target);
        this.route = new Route(Targets.addressOf(target).flatMap(Connection::parse), generation);
        this.hasDefaultRoute = route.equals(Route.DEFAULT);
        this.limits = limits;
        this.silence = connections.newSilenceCheck(this);
        this.term = new TermCheck(runtime, target);
        this.createdAt = runtime.nanoTime();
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

    /** Returns the limits of the connection that replaces this one. */
    ConnectionLimits nextLimits() {
        return limits.next(Duration.ofNanos(runtime.nanoTime() - createdAt));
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

    /** Returns a request over this connection that each running member answers at once. */
    HttpRequest localProbe() {
        return carry(protocol.localProbe(), "", Optional.empty(), true);
    }

    boolean isCurrent() {
        return connections.isCurrent(this);
    }

    /** The member has served a request that needs a leader. */
    void served() {
        if (isRefusing) {
            isRefusing = false;
        }
    }

    /**
     * The member has not processed a request, for example because it is cut off or a learner. If that lasts, a new
     * connection is the way to another member behind a balancer. Other targets may all be down.
     */
    void refused() {
        long now = runtime.nanoTime();
        if (!isRefusing) {
            refusingSince = now;
            isRefusing = true;
        } else if (now - refusingSince >= limits.refusals().toNanos()) {
            connections.replace(this);
        }
    }

    URI target() {
        return target;
    }

    URI endpoint() {
        return endpoint;
    }

    ConnectionLimits limits() {
        return limits;
    }

    SilenceCheck silence() {
        return silence;
    }

    TermCheck term() {
        return term;
    }
}
