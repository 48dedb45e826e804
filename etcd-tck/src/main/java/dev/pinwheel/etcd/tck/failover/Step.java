package dev.pinwheel.etcd.tck.failover;

import java.util.List;

/** One step of a random test: calls of the client, or a change in the cluster. Members are numbered from zero. */
public sealed interface Step {

    /** What a call does. */
    enum Operation {
        GET,
        SET,
        CREATE,
        DELETE,
        // Only v2.
        COMPARE_AND_SWAP,
        CREATE_IN_ORDER,
        // Only v3.
        SET_EXACTLY_ONCE,
        /** Opens a watch, which has to deliver all changes since the start of the test. */
        WATCH,
        /** Grants a lease that the client keeps alive, and writes a key with it. */
        SET_WITH_LEASE,
        RENEW,
        REVOKE;

        boolean isWrite() {
            return this != GET && this != WATCH && this != RENEW;
        }
    }

    /** Starts calls at the same time, and waits for all of them. */
    record Calls(List<Operation> operations) implements Step {}

    /** Makes the next requests at a member fail. */
    record FailNext(int member, int requests, RequestFault fault) implements Step {}

    /** Makes the next requests fail, at whichever member. */
    record FailNextAnywhere(int requests, RequestFault fault) implements Step {}

    /** Cuts a member off from the others until the next {@link Repair}. */
    record Isolate(int member) implements Step {}

    /** Resets the open connections of a running member. */
    record ResetConnections(int member) implements Step {}

    /** Lets a member refuse new connections until the next {@link Repair}. */
    record Refuse(int member) implements Step {}

    /** Kills a running member, or restarts a killed one. */
    record KillOrRestart(int member) implements Step {}

    /** Pauses a running member, or resumes a paused one. */
    record PauseOrResume(int member) implements Step {}

    /** Removes all faults and partitions, and starts all members. */
    record Repair() implements Step {}
}
