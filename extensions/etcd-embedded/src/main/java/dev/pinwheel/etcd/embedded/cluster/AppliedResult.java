package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v2.OperationResult;

/** The result of an operation, and the position in the raft log of the member that applied it. */
public record AppliedResult(OperationResult result, long raftIndex, long raftTerm) {}
