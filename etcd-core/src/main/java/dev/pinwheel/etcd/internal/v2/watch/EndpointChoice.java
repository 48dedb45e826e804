package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the endpoint that a watch polls. Immutable.
 *
 * @param last the endpoint of the latest poll; initially empty
 * @param failed the endpoints that have failed since the last response. The watch tries all others before retrying
 *     these
 */
record EndpointChoice(Optional<URI> last, Set<URI> failed) {
    /** No endpoint was asked yet. */
    static final EndpointChoice NONE = new EndpointChoice(Optional.empty(), Set.of());

    EndpointChoice {
        failed = Set.copyOf(failed);
    }

    /** The endpoint to ask. */
    URI uri() {
        return last.orElseThrow();
    }

    /** Clears the failures after a response, and stays on the same endpoint. */
    EndpointChoice answered() {
        return failed.isEmpty() ? this : new EndpointChoice(last, Set.of());
    }

    /** Returns whether every endpoint has been tried since the last response. */
    boolean isRoundOver(EndpointRing ring) {
        return ring.all().stream()
                .allMatch(endpoint -> failed.contains(endpoint) || last.equals(Optional.of(endpoint)));
    }

    /**
     * Chooses the endpoint for the next poll, preferring endpoints that are not suspect. Even for
     * {@code SAME_ENDPOINT}, the watch moves away from a suspect unless all others are suspect as well. A new watch, or
     * one whose endpoint was removed from the ring, starts at the pinned endpoint as calls do. Bootstrap endpoints come
     * last, but the watch stays on one for as long as it responds (C3).
     */
    EndpointChoice next(Target target, EndpointRing ring) {
        if (last.filter(ring.all()::contains).isEmpty()) {
            return new EndpointChoice(Optional.of(ring.fromPin().get(0)), Set.of());
        }
        URI same = uri();
        List<URI> others = others(same, ring);
        if (target == Target.SAME_ENDPOINT) {
            boolean isBetter = ring.suspects().contains(same)
                    && !others.isEmpty()
                    && ring.endpoints().contains(others.get(0))
                    && !ring.suspects().contains(others.get(0));
            return new EndpointChoice(Optional.of(isBetter ? others.get(0) : same), Set.of());
        }
        Set<URI> nowFailed = new HashSet<>(failed);
        nowFailed.add(same);
        if (nowFailed.containsAll(others)) {
            nowFailed = Set.of(same);
        }
        Set<URI> passed = nowFailed;
        Optional<URI> next =
                others.stream().filter(other -> !passed.contains(other)).findFirst();
        return new EndpointChoice(next.or(() -> last), nowFailed);
    }

    /**
     * Returns the other endpoints in the order to try them. The list starts after {@code same}, to spread watches
     * across members. If {@code same} is suspect, it starts at the pinned endpoint instead, which has just proved
     * healthy.
     */
    private static List<URI> others(URI same, EndpointRing ring) {
        int at = ring.endpoints().indexOf(same);
        EndpointRing from = at < 0 || ring.suspects().contains(same)
                ? ring
                : new EndpointRing(ring.endpoints(), at, ring.suspects());
        return Stream.concat(from.fromPin().stream(), ring.bootstrap().stream())
                .filter(other -> !other.equals(same))
                .toList();
    }
}
