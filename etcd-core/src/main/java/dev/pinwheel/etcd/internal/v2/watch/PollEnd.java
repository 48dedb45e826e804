package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.Node;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** How a poll ended. */
sealed interface PollEnd {

    /**
     * With a complete event.
     *
     * @param prevNode the node before it, where there was one
     */
    record Event(Action action, Node node, Optional<Node> prevNode) implements PollEnd {

        /**
         * Whether the event comes from a history that a snapshot has damaged (see the package): no change looks like
         * this.
         */
        boolean isDamaged() {
            boolean isOfAnotherKey =
                    prevNode.filter(prev -> !prev.key().equals(node.key())).isPresent();
            boolean isOldCreation = action == Action.CREATE && prevNode.isPresent();
            boolean isLiveRemoval = Scope.isRemoval(action) && !node.value().isEmpty();
            return isOfAnotherKey || isOldCreation || isLiveRemoval;
        }
    }

    /** With a complete response that has no event in it. */
    record Empty(Duration at) implements PollEnd {}

    /** The watch ended the poll after it had waited for some time, and nothing had arrived after the head. */
    record TimeUp(Duration at) implements PollEnd {}

    /** The request was sent, and no head arrived within this timeout. */
    record HeadTimeout(Duration timeout) implements PollEnd {}

    /**
     * With a refusal by etcd, of a status below 500.
     *
     * @param clusterId the id of its cluster; empty if it sent no valid one
     */
    record Refused(ErrorBody error, String clusterId, URI endpoint) implements PollEnd {}

    /**
     * Without a complete response: not sent, a server failure, a broken connection, an event that did not arrive
     * completely, or an endpoint that the watch has left because it is suspect.
     */
    record Interrupted(Duration at) implements PollEnd {}

    /** With an invalid response. */
    record Invalid(InvalidResponse response) implements PollEnd {}
}
