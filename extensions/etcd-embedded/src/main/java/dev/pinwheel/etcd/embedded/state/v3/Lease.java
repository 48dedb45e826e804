package dev.pinwheel.etcd.embedded.state.v3;

/**
 * A lease.
 *
 * @param ttl how long it lives after each renewal, in seconds
 */
public record Lease(long id, long ttl) {}
