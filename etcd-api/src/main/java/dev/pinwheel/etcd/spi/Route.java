package dev.pinwheel.etcd.spi;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says which connections a request may use. A transport without {@link Capability#ROUTES} ignores it.
 *
 * <p>Requests to one origin share a connection only if their routes are equal. That holds for HTTP/1.1 and HTTP/2, and
 * for {@link Transport#execute} and {@link Transport#executeOnCaller}.
 * {@link TransportConfig#maxConnectionsPerEndpoint()} counts for each route, so that dead connections cannot block new
 * ones.
 *
 * <p>The client raises the generation of an origin and address to get a new connection, at most about once a second.
 * Exchanges of older generations go on undisturbed, and a late request of an older generation is still sent. The
 * transport closes their connections as soon as they are idle, and keeps nothing of them.
 *
 * @param address where to connect, without a look-up; empty to resolve the host of the URI. The {@code Host} header,
 *     the server name indication and the check of the certificate never use it
 * @param generation zero or more
 */
public record Route(Optional<InetAddress> address, long generation) {

    /** The route of a request that has no other: no address, and the generation 0. */
    public static final Route DEFAULT = new Route(Optional.empty(), 0);

    /**
     * Creates a route.
     *
     * @throws IllegalArgumentException if the generation is negative
     */
    public Route {
        requireNonNull(address, "address");
        if (generation < 0) {
            throw new IllegalArgumentException("generation is " + generation + "; give zero or more");
        }
    }

    // The generated methods do the same, but linking them slows the first call of a new process.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Route that && generation == that.generation && address.equals(that.address);
    }

    @Override
    public int hashCode() {
        return 31 * address.hashCode() + Long.hashCode(generation);
    }
}
