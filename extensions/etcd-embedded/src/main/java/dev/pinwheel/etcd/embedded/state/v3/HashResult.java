package dev.pinwheel.etcd.embedded.state.v3;

/**
 * The hash of a store.
 *
 * @param compactRevision the last compacted revision; -1 for none
 * @param hashRevision the last revision included in the hash
 */
public record HashResult(int hash, long compactRevision, long hashRevision) {}
