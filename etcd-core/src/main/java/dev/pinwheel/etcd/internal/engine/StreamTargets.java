package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.RingHolder;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses where streams begin. A call goes through all targets by itself, but a stream has only one attempt, so the
 * failures of earlier streams count. The endpoints given at build time are the last resort here, too (C3). Thread-safe.
 */
public final class StreamTargets {
    private final RingHolder ringHolder;
    private final Set<URI> failed = ConcurrentHashMap.newKeySet();

    StreamTargets(RingHolder ringHolder) {
        this.ringHolder = ringHolder;
    }

    /** Returns all targets, the best one first. */
    public List<URI> inOrder() {
        return ringHolder
                .current()
                .inOrder()
                .sorted(Comparator.comparing(failed::contains))
                .toList();
    }

    /** A stream has ended without a valid response. The next ones begin elsewhere. */
    public void failed(URI target) {
        ringHolder.moveOnFrom(target);
        List<URI> all = ringHolder.current().all();
        failed.add(target);
        failed.retainAll(all);
        if (failed.containsAll(all)) {
            failed.clear();
        }
    }

    /** A stream has delivered a message. If it is in the ring, the pin and the suspects decide again. */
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
