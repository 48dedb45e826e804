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
 * The endpoint that a watch polls; immutable.
 *
 * @param last the endpoint that was asked last; empty at first
 * @param failed the endpoints that have failed since one answered: the watch tries all others before it returns to them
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

    /** The same endpoint after it has answered. */
    EndpointChoice answered() {
        return failed.isEmpty() ? this : new EndpointChoice(last, Set.of());
    }

    /** Whether all endpoints were asked since one answered. */
    boolean isRoundOver(EndpointRing ring) {
        return ring.all().stream()
                .allMatch(endpoint -> failed.contains(endpoint) || last.equals(Optional.of(endpoint)));
    }

    /**
     * The choice for the next poll. Trusted endpoints come before suspects. The watch leaves a suspect even if it could
     * stay, unless all others are suspect, too. A new watch begins where calls begin, and so does one whose endpoint
     * has left the ring. Bootstrap endpoints come last, and the watch stays with one while it answers (C3).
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
     * The other endpoints, in the order in which the watch tries them. They begin after the last one, so that watches
     * spread. If the last one is suspect, they begin with the pin, which has just proved healthy.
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
