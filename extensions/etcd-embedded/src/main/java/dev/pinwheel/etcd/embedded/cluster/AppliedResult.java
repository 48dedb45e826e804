package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v2.OperationResult;

/** The result of a v2 operation, with the Raft index and term of the member that applied it. */
public record AppliedResult(OperationResult result, long raftIndex, long raftTerm) {}
