package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Lease;
import dev.pinwheel.etcd.embedded.state.v3.LeaseRevocation;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.Store;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.WatchQueue;
import dev.pinwheel.etcd.embedded.state.v3.Watches;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One member's copy of the v3 store, with its watches and lease timers. Guarded by the cluster's lock. */
final class V3State {
    private final Store store;
    private final InstantSource clock;
    private final Watches watches;
    private final LeaseTimers timers = new LeaseTimers();
    private final Map<WatchQueue, WatchStream> streams = new HashMap<>();

    V3State(Store store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        this.watches = new Watches(store);
    }

    long revision() {
        return store.revision();
    }

    /** Applies a request. Watches are not notified until {@link #publish} is called. */
    <R> R execute(StoreRequest<R> request) throws RequestException {
        R result = request.applyTo(store);
        if (result instanceof Lease granted) {
            timers.start(granted, clock.instant());
        } else if (request instanceof LeaseRevocation revocation) {
            timers.stop(revocation.id());
        }
        return result;
    }

    /** Sends the changes of the last request to the watches. */
    void publish(Notifications notifications) {
        announce(watches.publish(), notifications);
    }

    /**
     * Replaces the store's contents with a copy of another member's. Watches read the missed events from the history.
     */
    void recoverFrom(V3State snapshot, Notifications notifications) {
        store.recoverFrom(snapshot.store);
        restartLeases();
        announce(watches.recover(), notifications);
    }

    void suspendWatches() {
        watches.suspend();
    }

    void resumeWatches(Notifications notifications) {
        watches.resume();
        announce(streams.keySet(), notifications);
    }

    /** Resets every lease to its full TTL, as a new leader does. */
    void restartLeases() {
        timers.restart(store.leases(), clock.instant());
    }

    List<Long> takeExpiredLeases() {
        return timers.takeExpired(clock.instant());
    }

    /** Renews a lease and returns its TTL in seconds, or 0 if it does not exist. */
    long renew(long lease) {
        return timers.renew(lease, clock.instant()).map(Lease::ttl).orElse(0L);
    }

    LeaseTimeToLive timeToLive(long id, boolean wantsKeys) {
        Optional<Lease> lease = store.lease(id);
        long remaining = timers.remaining(id, clock.instant())
                .map(duration -> Math.max(0, duration.toSeconds()))
                .orElse(-1L);
        return lease.isEmpty() || remaining < 0
                ? new LeaseTimeToLive(id, -1, 0, List.of())
                : new LeaseTimeToLive(id, remaining, lease.get().ttl(), wantsKeys ? store.keysOf(id) : List.of());
    }

    List<Long> leases() {
        return store.leases().stream().map(Lease::id).toList();
    }

    List<Bytes> keysOf(long lease) {
        return store.keysOf(lease);
    }

    WatchStream watch(Replication replication) {
        WatchQueue queue = watches.open();
        WatchStream stream = new WatchStream(replication, this, queue);
        streams.put(queue, stream);
        return stream;
    }

    void close(WatchQueue queue) {
        queue.close();
        streams.remove(queue);
    }

    private void announce(Set<WatchQueue> queues, Notifications notifications) {
        for (WatchQueue queue : queues) {
            Optional.ofNullable(streams.get(queue)).ifPresent(notifications::announce);
        }
    }
}
