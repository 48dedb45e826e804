package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.RingHolder;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the endpoint or address at which the next stream begins. A call fails over by itself, but a stream makes only
 * one attempt. So this class remembers where earlier streams have failed, and puts those places last. As for calls, the
 * builder's endpoints remain a last resort after a sync has replaced them (C3). Thread-safe.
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
     * Notes that a stream has delivered a message. If its endpoint is one of the client's current endpoints, this
     * forgets all failures, so that streams use the client's normal order again. If it is only a last resort from the
     * builder, the failures of the other endpoints still count, so that streams stay with it.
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
