package dev.pinwheel.etcd.embedded.cluster;

/** A source of watch events that can notify its listener when there is something to read. */
interface Announcer {

    /** Calls the listener. The caller must not hold the cluster's lock. */
    void announce();
}
