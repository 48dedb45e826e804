package dev.pinwheel.etcd.embedded.cluster;

import java.util.function.LongConsumer;

/**
 * A request of a client that is not in the log yet.
 *
 * @param onCommit gets the position of the command in the log, unless the proposal is lost
 * @param deadline when the client gets a timeout, by {@link System#nanoTime}
 */
record Proposal(Command command, Peer proposer, LongConsumer onCommit, long deadline) {

    boolean isAwaited(long now) {
        return now - deadline < 0;
    }
}
