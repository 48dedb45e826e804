package dev.pinwheel.etcd.embedded.cluster;

/**
 * How far a member has applied the log, for the header of a response.
 *
 * @param revision the revision of the v3 store
 */
public record Position(long revision, long raftIndex, long raftTerm) {}
