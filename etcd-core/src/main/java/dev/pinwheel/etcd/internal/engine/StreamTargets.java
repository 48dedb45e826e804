package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.RingHolder;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the target for the next stream. Unlike a call, a stream makes only one attempt and does not fail over, so
 * this class remembers where streams have failed and puts those targets last. Thread-safe.
 *
 * <p>If a sync has replaced the configured endpoints with the cluster's member list, streams still fall back to the
 * configured endpoints as a last resort, just as calls do (C3).
 */
public final class StreamTargets {
    private final RingHolder ringHolder;
    private final Set<URI> failed = ConcurrentHashMap.newKeySet();

    StreamTargets(RingHolder ringHolder) {
        this.ringHolder = ringHolder;
    }

    /** Returns all endpoints and addresses, in the order in which a new stream should try them. */
    public List<URI> inOrder() {
        return ringHolder
                .current()
                .inOrder()
                .sorted(Comparator.comparing(failed::contains))
                .toList();
    }

    /**
     * Records that a stream to this endpoint has ended without a valid response, so the next streams start elsewhere.
     */
    public void failed(URI target) {
        ringHolder.moveOnFrom(target);
        List<URI> all = ringHolder.current().all();
        failed.add(target);
        failed.retainAll(all);
        if (failed.containsAll(all)) {
            failed.clear();
        }
    }

    /**
     * Records that a stream has delivered a message. Normally this forgets all failures, so that new streams try the
     * endpoints in the client's usual order again.
     *
     * <p>If the stream uses one of the configured endpoints as a last resort, this forgets only that endpoint's
     * failure. New streams then keep using that endpoint, instead of returning to those that have failed.
     */
    public void served(URI target) {
        if (failed.isEmpty()) {
            return;
        }
        if (ringHolder.current().endpoints().contains(target)) {
            failed.clear();
        } else {
            failed.remove(target);
        }
    }
}
