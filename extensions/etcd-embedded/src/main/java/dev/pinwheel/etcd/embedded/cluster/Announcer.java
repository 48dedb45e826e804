package dev.pinwheel.etcd.embedded.cluster;

/** Has a listener for news. */
interface Announcer {

    /** Calls the listener. The caller must not hold the cluster's lock. */
    void announce();
}
