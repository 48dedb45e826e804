package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.RingHolder;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the endpoint or address at which the next stream begins. A call fails over by itself, but a stream makes only
 * one attempt. So this class remembers the endpoints and addresses at which streams have failed, and puts them last.
 * Thread-safe.
 *
 * <p>The client can replace its configured endpoints with those in the cluster's member list. Streams, like calls, then
 * still use the configured endpoints as a last resort (C3).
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

    /** Notes that a stream to this endpoint has ended without a valid response, so the next streams begin elsewhere. */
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
     * Notes that a stream has delivered a message. Normally this forgets all failures, so that new streams try the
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
