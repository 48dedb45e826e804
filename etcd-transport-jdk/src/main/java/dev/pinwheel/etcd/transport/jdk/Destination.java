package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;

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
}
