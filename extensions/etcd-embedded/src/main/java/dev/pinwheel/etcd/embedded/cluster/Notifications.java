package dev.pinwheel.etcd.embedded.cluster;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects callbacks while the cluster's lock is held, so that they can run after it is released. Each
 * {@link Announcer} is called only once, even if it was added repeatedly.
 */
final class Notifications {
    private final Set<Announcer> announcers = new LinkedHashSet<>();
    private final List<Runnable> tasks = new ArrayList<>();

    void announce(Announcer announcer) {
        announcers.add(announcer);
    }

    void add(Runnable task) {
        tasks.add(task);
    }

    /** Calls the listeners. The caller must not hold the lock. */
    void send() {
        announcers.forEach(Announcer::announce);
        tasks.forEach(Runnable::run);
    }
}
