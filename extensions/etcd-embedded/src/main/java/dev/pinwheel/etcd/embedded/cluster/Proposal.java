package dev.pinwheel.etcd.embedded.cluster;

import java.util.function.LongConsumer;

/**
 * A client request that has not been committed yet.
 *
 * @param onCommit receives the command's log position; never called if the proposal is lost
 * @param deadline the {@link System#nanoTime} at which the request times out
 */
record Proposal(Command command, Peer proposer, LongConsumer onCommit, long deadline) {

    boolean isAwaited(long now) {
        return now - deadline < 0;
    }
}
