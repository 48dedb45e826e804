package dev.pinwheel.etcd.internal.failover;

import java.net.URI;
import java.util.Set;
import java.util.stream.Collectors;

/** A change in the order in which a client tries its endpoints, or in which of them are suspect. */
public record RingChange(EndpointRing before, EndpointRing after) {

    /** Returns the endpoints that have become suspect. */
    public Set<URI> suspected() {
        return difference(after.suspects(), before.suspects());
    }

    /** Returns the endpoints that are no longer suspect. */
    public Set<URI> recovered() {
        return difference(before.suspects(), after.suspects());
    }

    /** Returns whether the change makes calls start at another endpoint. */
    public boolean movesStart() {
        return !before.first().equals(after.first());
    }

    private static Set<URI> difference(Set<URI> all, Set<URI> others) {
        return all.stream().filter(one -> !others.contains(one)).collect(Collectors.toSet());
    }
}
