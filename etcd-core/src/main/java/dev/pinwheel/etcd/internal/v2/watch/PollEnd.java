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
     * A complete event arrived.
     *
     * @param prevNode the node before the change, if it existed
     */
    record Event(Action action, Node node, Optional<Node> prevNode) implements PollEnd {

        /**
         * Returns whether the event's fields are inconsistent, which means that a snapshot has corrupted the member's
         * history. See "Limits" in the package documentation.
         */
        boolean isDamaged() {
            boolean isOfAnotherKey =
                    prevNode.filter(prev -> !prev.key().equals(node.key())).isPresent();
            boolean isOldCreation = action == Action.CREATE && prevNode.isPresent();
            boolean isLiveRemoval = Scope.isRemoval(action) && !node.value().isEmpty();
            return isOfAnotherKey || isOldCreation || isLiveRemoval;
        }
    }

    /** The response completed without an event. */
    record Empty(Duration at) implements PollEnd {}

    /** The watch closed the poll because nothing followed the response headers in time. */
    record TimeUp(Duration at) implements PollEnd {}

    /** The request was sent, but no response headers arrived within {@code timeout}. */
    record HeadTimeout(Duration timeout) implements PollEnd {}

    /**
     * etcd rejected the poll with a status below 500.
     *
     * @param clusterId the member's cluster ID; empty if missing or invalid
     */
    record Refused(ErrorBody error, String clusterId, URI endpoint) implements PollEnd {}

    /**
     * There was no complete response: the request was not sent, the server failed, the connection broke, the event was
     * truncated, or the watch moved away from a suspect endpoint.
     */
    record Interrupted(Duration at) implements PollEnd {}

    /** The response was invalid. */
    record Invalid(InvalidResponse response) implements PollEnd {}
}
