package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * A watch event: either a {@link Change} or a {@link Gap}. Gaps are delivered only with {@link OnGap#RESYNC} or
 * {@link OnGap#RESYNC_WITH_DIFFERENCES}.
 *
 * <pre>{@code
 * switch (event) {
 *     case WatchEvent.Change change -> apply(change.action(), change.node());
 *     case WatchEvent.Gap gap -> replaceAll(gap.snapshot());
 * }
 * }</pre>
 */
public sealed interface WatchEvent {

    /** Returns the index of the change, or the last index of the gap. */
    default long index() {
        return position().revision();
    }

    /**
     * Returns the position after this event. Store it when you have processed the event: a watch that starts from it
     * continues with the next one.
     */
    WatchPosition position();

    /** Returns the endpoint that sent the event, as it was configured. */
    URI endpoint();

    /**
     * A change to a watched node.
     *
     * <p>If a directory above the watched key is deleted or expires, the event is about that directory:
     * {@code node().key()} is its key. After a deletion, {@code prevNode} has the old value.
     *
     * @param action what was done; never {@link Action#GET}
     * @param node the node after the change
     * @param prevNode the node before the change, if it existed. Its children are never listed
     * @param position the position after this change
     * @param endpoint the endpoint that sent the event, as it was configured
     */
    record Change(Action action, Node node, Optional<Node> prevNode, WatchPosition position, URI endpoint)
            implements WatchEvent {

        public Change {
            requireNonNull(action, "action");
            requireNonNull(node, "node");
            requireNonNull(prevNode, "prevNode");
            requireNonNull(position, "position");
            requireNonNull(endpoint, "endpoint");
        }
    }

    /**
     * A range of indexes in which changes may be missing, and the state after it.
     *
     * <p>The range runs from {@code from} to {@link #index()}, inclusive. If the watch has reached a different cluster,
     * or one restored from a backup, the two indexes belong to different histories, and {@code index()} may be the
     * lower one.
     *
     * @param from the first index at which a change may be missing
     * @param reason why the watch cannot know whether it has missed changes
     * @param snapshot the watched node at {@link #index()}, from a quorum read; including its descendants if the watch
     *     is recursive. Empty if the key does not exist
     * @param differences what has changed since the last event, sorted by key; empty unless the watch was opened with
     *     {@link OnGap#RESYNC_WITH_DIFFERENCES}
     * @param position the position after the gap
     * @param endpoint the endpoint that the snapshot is from, as it was configured
     */
    record Gap(
            long from,
            GapReason reason,
            Optional<Node> snapshot,
            Optional<List<Difference>> differences,
            WatchPosition position,
            URI endpoint)
            implements WatchEvent {

        /** Copies the list. */
        public Gap {
            requireNonNull(reason, "reason");
            requireNonNull(snapshot, "snapshot");
            differences = differences.map(List::copyOf);
            requireNonNull(position, "position");
            requireNonNull(endpoint, "endpoint");
        }

        /** Returns a one-line summary, with the number of differences. */
        @Override
        public String toString() {
            return "Gap[" + from + " to " + index() + ": " + reason + ", "
                    + snapshot.map(Node::toString).orElse("nothing there")
                    + differences.map(all -> ", " + all.size() + " differences").orElse("") + ", from " + endpoint
                    + "]";
        }
    }

    /**
     * A node that has changed since the watch last saw it. A change to only its TTL or {@code modifiedIndex} is not a
     * difference.
     *
     * <p>A watch that started from a past position knows only the nodes that it has seen change. If any other node was
     * deleted during the gap, the differences do not include it. If one was written or refreshed, they report it as
     * new.
     *
     * @param key the key of the node
     * @param before the node as the watch last saw it, without children; empty if it did not know the node
     * @param after the node after the gap, without children; empty if it no longer exists
     */
    record Difference(String key, Optional<Node> before, Optional<Node> after) {

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if both nodes are empty
         */
        public Difference {
            requireNonNull(key, "key");
            if (before.isEmpty() && after.isEmpty()) {
                throw new IllegalArgumentException("before and after must not both be empty for key " + key);
            }
        }
    }
}
