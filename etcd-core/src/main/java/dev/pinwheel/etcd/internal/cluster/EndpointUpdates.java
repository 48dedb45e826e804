package dev.pinwheel.etcd.internal.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.RingChange;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.runtime.SingleFlight;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Applies the endpoints from {@code setEndpoints}, SRV discovery and syncs to the ring, one update at a time.
 * {@code setEndpoints} wins over a sync or discovery in flight, whose result may describe the cluster that the client
 * has just left (C12). Thread-safe.
 *
 * <p>Each {@code use} method returns whether the endpoints have changed, so that its caller can report that outside the
 * lock.
 */
final class EndpointUpdates {
    private final RingHolder ringHolder;
    private final boolean keepsOrder;

    @GuardedBy("this")
    private Generation generation = new Generation(0, new SingleFlight<>());

    /** The endpoints that were last set or discovered, which remain the fallback after a sync (C3). */
    @GuardedBy("this")
    private List<URI> bootstrap;

    /** The leader that the latest sync has found. */
    @GuardedBy("this")
    private Optional<URI> leader = Optional.empty();

    /**
     * The period until the next {@code setEndpoints}.
     *
     * @param number how often the application has called {@code setEndpoints}
     * @param syncs shares a sync only among the callers of this period
     */
    record Generation(long number, SingleFlight<List<URI>> syncs) {}

    EndpointUpdates(RingHolder ringHolder, ClusterSettings settings) {
        this.ringHolder = ringHolder;
        this.keepsOrder = settings.keepsOrder();
        this.bootstrap = settings.bootstrap();
    }

    synchronized Generation generation() {
        return generation;
    }

    synchronized boolean isCurrent(Generation startedIn) {
        return generation.equals(startedIn);
    }

    /** Uses the endpoints of {@code setEndpoints}, and starts a new generation. */
    boolean useGiven(List<URI> given, RandomGenerator random) {
        EndpointRing ring = keepsOrder ? new EndpointRing(given, 0, Set.of()) : EndpointRing.shuffled(given, random);
        synchronized (this) {
            generation = new Generation(generation.number() + 1, new SingleFlight<>());
            replaceBootstrap(given);
            return keepsOrder ? ringHolder.replaceWithOrder(ring) : ringHolder.replace(ring);
        }
    }

    /** Uses the endpoints from SRV records if they have changed, unless the application has set endpoints (C7.2). */
    synchronized boolean useDiscovered(List<URI> found) {
        if (generation.number() > 0 || Set.copyOf(found).equals(Set.copyOf(bootstrap))) {
            return false;
        }
        replaceBootstrap(found);
        return ringHolder.replace(new EndpointRing(found, 0, Set.of()));
    }

    @GuardedBy("this")
    private void replaceBootstrap(List<URI> endpoints) {
        bootstrap = endpoints;
        ringHolder.configure(endpoints); // replace() would keep the old fallback if the endpoints are unchanged.
    }

    /** Uses the members that a sync has found, unless the sync is outdated. */
    synchronized boolean useMembers(Generation startedIn, EndpointRing members) {
        return isCurrent(startedIn) && ringHolder.replace(members.fallingBackTo(bootstrap));
    }

    synchronized void onLeaderFound(Generation startedIn, URI endpoint) {
        if (isCurrent(startedIn)) {
            leader = Optional.of(endpoint);
        }
    }

    /** Pins a target if it is still the leader's and the sync is not outdated. Returns the change, if there is one. */
    synchronized Optional<RingChange> pinLeader(Generation startedIn, URI target) {
        boolean isLeader = leader.equals(Optional.of(Targets.endpointOf(target)));
        return isLeader && isCurrent(startedIn) ? ringHolder.pin(target) : Optional.empty();
    }
}
