package dev.pinwheel.etcd.embedded.cluster;

/** The result of a v3 request, and the position of the member when it had it. */
public record Applied<R>(R result, Position position) {}
