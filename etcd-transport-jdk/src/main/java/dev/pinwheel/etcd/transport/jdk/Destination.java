package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import org.jspecify.annotations.Nullable;

/** What requests must have in common to share a connection. */
record Destination(boolean isTls, String authority, Route route) {

    static Destination of(HttpRequest request) {
        return new Destination(Connector.isTls(request.uri()), request.uri().getRawAuthority(), request.route());
    }

    /** Returns whether this is a newer generation of the same origin and address. */
    boolean replaces(Destination other) {
        return route.generation() > other.route.generation()
                && isTls == other.isTls
                && authority.equals(other.authority)
                && route.address().equals(other.route.address());
    }

    // Written out because a record's generated equals() and hashCode() use invokedynamic, which slows down the first
    // call in a new JVM.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Destination that
                && isTls == that.isTls
                && authority.equals(that.authority)
                && route.equals(that.route);
    }

    @Override
    public int hashCode() {
        return 31 * authority.hashCode() + route.hashCode();
    }
}
