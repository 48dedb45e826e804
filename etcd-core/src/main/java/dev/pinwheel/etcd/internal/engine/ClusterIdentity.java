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

/** The cluster that a client belongs to (C10). The first response names it. Thread-safe. */
public final class ClusterIdentity {
    private final ClientRuntime runtime;
    private final ClientEvents events;
    private final List<Runnable> onNewCluster = new CopyOnWriteArrayList<>();
    private final AtomicReference<Known> known = new AtomicReference<>(new Known(0, 0, 0));
    private final Set<URI> shownBy = ConcurrentHashMap.newKeySet(); // The targets that have shown the present id.
    private volatile boolean isConfirmed; // By most targets. That lasts, although their addresses may change.
    private volatile boolean hasAnswered; // Since the last call of listen().
    private volatile long answeredAt; // Not before the last answer that came before that call.
    private volatile long term;

    /**
     * What the client knows.
     *
     * @param id 0 if no response has named a cluster since the last reset
     * @param before the id before that reset
     * @param changes counts the resets and the changes of the id, so that results of older probes can be ignored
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

    /** Returns the raft term of the last response; 0 if there was none. */
    long term() {
        return term;
    }

    /** Returns whether a response comes from the client's cluster, or does not say. */
    public boolean accepts(Origin origin) {
        if (origin.cluster() == 0) {
            return true;
        }
        Known now = known();
        if (now.id() == 0) {
            if (known.compareAndSet(now, new Known(origin.cluster(), 0, now.changes()))
                    && now.before() != 0
                    && now.before() != origin.cluster()) {
                changed();
            }
            return accepts(origin);
        }
        if (now.id() != origin.cluster()) {
            return false;
        }
        if (!hasAnswered || term != origin.term()) { // A read costs less than a write when many threads do it.
            hasAnswered = true;
            term = origin.term();
        }
        return true;
    }

    /** Returns whether a response comes from the cluster before a reset, and no other has been named since. */
    boolean isForgotten(Origin origin) {
        Known now = known();
        return now.id() == 0 && now.before() == origin.cluster();
    }

    /** Notes that a target has shown the client's id. Returns whether that is new, and others have yet to show it. */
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

    /** Whether most of three or more servers have never shown the client's id, which may be that of a stray member. */
    public boolean isUnconfirmed(List<URI> targets) {
        long all = Targets.serverCount(targets);
        long witnesses =
                Targets.serverCount(targets.stream().filter(shownBy::contains).toList());
        return !isConfirmed && known().id() != 0 && all > 2 && 2 * witnesses < all;
    }

    /** Returns whether a member of the client's cluster has answered since the given time. */
    public boolean hasAnsweredSince(long nanoTime) {
        return hasAnswered || answeredAt - nanoTime > 0;
    }

    /** Begins to wait for an answer of the client's cluster. Returns the time for {@link #hasAnsweredSince}. */
    public long listen() {
        if (hasAnswered) {
            answeredAt = runtime.nanoTime();
            hasAnswered = false;
        }
        return runtime.nanoTime();
    }

    /** Lets the client belong to another cluster, unless the identity has changed since {@code seen}. */
    public void follow(Known seen, long id, String why) {
        if (known().equals(seen)) {
            changed(); // First, so that nothing of the old cluster is sent to the new one.
            if (known.compareAndSet(seen, new Known(id, 0, seen.changes() + 1))) {
                events.clusterReplaced(seen.id(), id, why);
            }
        }
    }

    /** Lets the next response name the cluster. */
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
