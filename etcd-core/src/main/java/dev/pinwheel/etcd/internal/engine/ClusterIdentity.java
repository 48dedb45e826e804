package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Holds the ID of the cluster that the client belongs to, so that it can reject responses from other clusters (C10).
 * The client adopts the ID of the first response that has one. Thread-safe.
 */
public final class ClusterIdentity {
    private final ClientRuntime runtime;
    private final ClientEvents events;
    private final List<Runnable> onNewCluster = new CopyOnWriteArrayList<>();
    private final AtomicReference<Known> known = new AtomicReference<>(new Known(0, 0, 0));
    // The endpoints or addresses that have responded with the current cluster ID.
    private final Set<URI> shownBy = ConcurrentHashMap.newKeySet();
    // Whether at least half of the servers have responded with the current cluster ID. Needs three or more servers.
    // Once true, it stays true even if their addresses change.
    private volatile boolean isConfirmed;
    // Whether the client's cluster has responded since the last call of listen().
    private volatile boolean hasAnswered;
    // When listen() last cleared hasAnswered. Used as an upper bound for the time of the last response before that.
    private volatile long answeredAt;
    private volatile long term;

    /**
     * What the client knows about its cluster.
     *
     * @param id the cluster ID, or 0 if none has been seen since startup or the last {@link ClusterIdentity#reset}
     * @param before the ID before that reset, or 0 once a new ID has been adopted
     * @param changes the number of resets and cluster switches, used to discard the results of probes that started
     *     before one
     */
    public record Known(long id, long before, int changes) {}

    ClusterIdentity(Environment environment) {
        this.runtime = environment.runtime();
        this.events = environment.events();
        this.answeredAt = runtime.nanoTime();
    }

    public Known known() {
        return requireNonNull(known.get());
    }

    /** Returns the Raft term of the last response; 0 if there was none. */
    long term() {
        return term;
    }

    /**
     * Returns whether a response comes from the client's cluster, or has no cluster ID. If the client has no ID yet, it
     * adopts the ID of this response.
     *
     * @param seen what the client knew when the caller chose or checked the endpoint. After a later {@link #reset}, the
     *     ID is not adopted, because the endpoint may have been removed (C12)
     */
    public boolean accepts(Origin origin, Known seen) {
        if (origin.cluster() == 0) {
            return true;
        }
        Known now = known();
        if (now.id() == 0 && now.changes() == seen.changes()) {
            if (known.compareAndSet(now, new Known(origin.cluster(), 0, now.changes()))
                    && now.before() != 0
                    && now.before() != origin.cluster()) {
                changed();
            }
            return accepts(origin, seen);
        }
        if (now.id() != origin.cluster()) {
            return false;
        }
        // Write only if something changed, to limit contention on these volatile fields.
        if (!hasAnswered || term != origin.term()) {
            hasAnswered = true;
            term = origin.term();
        }
        return true;
    }

    /**
     * Returns whether the response carries the ID that {@link #reset} discarded, and no new ID has been adopted yet.
     */
    boolean isForgotten(Origin origin) {
        Known now = known();
        return now.id() == 0 && now.before() == origin.cluster();
    }

    /**
     * Records that an endpoint or address has responded with the client's cluster ID. The ID is confirmed once at least
     * half of the servers have done so. With fewer than three servers, it is never confirmed.
     *
     * @return true if this is the target's first such response, and the ID is still unconfirmed
     */
    public boolean addWitness(URI target, EndpointRing ring) {
        if (isConfirmed || shownBy.contains(target)) {
            return false;
        }
        shownBy.add(target);
        if (Targets.serverCount(ring.all()) > 2 && known().id() != 0 && !isUnconfirmed(ring.all())) {
            isConfirmed = true;
        }
        return !isConfirmed;
    }

    /**
     * Whether there are three or more servers, and most of them have never responded with the client's cluster ID. The
     * client may then have adopted the ID from a stray member of another cluster.
     */
    public boolean isUnconfirmed(List<URI> targets) {
        long all = Targets.serverCount(targets);
        long witnesses =
                Targets.serverCount(targets.stream().filter(shownBy::contains).toList());
        return !isConfirmed && known().id() != 0 && all > 2 && 2 * witnesses < all;
    }

    /**
     * Returns whether the client's cluster has responded since {@code nanoTime}, a value returned by {@link #listen}.
     */
    public boolean hasAnsweredSince(long nanoTime) {
        return hasAnswered || answeredAt - nanoTime > 0;
    }

    /**
     * Starts watching for responses from the client's cluster. Returns the start time, to be passed to
     * {@link #hasAnsweredSince}.
     */
    public long listen() {
        if (hasAnswered) {
            answeredAt = runtime.nanoTime();
            hasAnswered = false;
        }
        return runtime.nanoTime();
    }

    /** Switches the client to the cluster with this ID, unless the client's identity has changed since {@code seen}. */
    public void follow(Known seen, long id, String why) {
        if (known().equals(seen)) {
            // Run the onNewCluster callbacks before the switch. They give up the old cluster's leases, so that no
            // request that is meant for the old cluster reaches the new one.
            changed();
            if (known.compareAndSet(seen, new Known(id, 0, seen.changes() + 1))) {
                events.clusterReplaced(seen.id(), id, why);
            }
        }
    }

    /** Forgets the cluster ID, so that the client adopts the ID of the next response. */
    void reset() {
        known.updateAndGet(now -> new Known(0, now.id() == 0 ? now.before() : now.id(), now.changes() + 1));
        forgetWitnesses();
    }

    private void forgetWitnesses() {
        shownBy.clear();
        isConfirmed = false;
    }

    public void onNewCluster(Runnable action) {
        onNewCluster.add(action);
    }

    private void changed() {
        term = 0;
        forgetWitnesses();
        onNewCluster.forEach(action -> Futures.guard(action, Futures::log));
    }
}
