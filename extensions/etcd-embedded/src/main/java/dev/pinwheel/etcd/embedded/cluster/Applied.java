package dev.pinwheel.etcd.embedded.cluster;

/** The result of a v3 request, and the member's log position when it produced the result. */
public record Applied<R>(R result, Position position) {}
