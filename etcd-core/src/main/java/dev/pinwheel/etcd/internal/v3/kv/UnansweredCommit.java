package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Calls;

/**
 * A commit of {@code transact} that needs a missing key, and has an unanswered copy. That copy can be applied whenever
 * the key is missing. Each proof throws an exception with the outcome {@code UNKNOWN} if it fails. For one thread.
 */
final class UnansweredCommit {

    private final ConditionalWrite write;
    private long provedUpTo;

    /** A commit whose work has read this revision. */
    UnansweredCommit(ConditionalWrite write, long read) {
        this.write = write;
        this.provedUpTo = read;
    }

    /** Proves that the copy was not applied up to a revision that a later run has read; 0 if it has read nothing. */
    void proveNotWritten(Calls calls, KvOperations operations, long revision) {
        if (revision > 0) {
            calls.await(write.proveNotWritten(operations, revision));
            proveNotCreated(calls, operations, revision);
        }
    }

    /** Proves that the copy has not created a key that others have deleted since. */
    void proveNotCreated(Calls calls, KvOperations operations, long revision) {
        if (write.before().isEmpty() && revision > provedUpTo) {
            calls.await(write.proveNotCreated(operations, provedUpTo + 1, revision));
            provedUpTo = revision;
        }
    }
}
