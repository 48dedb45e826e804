package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ServerText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value, or a directory, as it was when the server responded.
 *
 * @param key the full path, such as "/services/web"; "/" for the root
 * @param value the value; empty for a directory and after a deletion, when {@link KeysResponse#prevNode()} has the old
 *     value
 * @param dir whether this is a directory
 * @param nodes the children that the server listed, in its order
 * @param createdIndex the index at which the node was created. An unconditional {@code set} resets it, even if the key
 *     already exists
 * @param modifiedIndex the index of the last change. Reading a directory always returns its creation index here
 * @param expiration when the node expires by the server's clock, if ever
 * @param ttl the remaining TTL in whole seconds, rounded up. Zero or negative if the node has expired, but the cluster
 *     has not removed it yet
 */
public record Node(
        String key,
        String value,
        boolean dir,
        List<Node> nodes,
        long createdIndex,
        long modifiedIndex,
        Optional<Instant> expiration,
        Optional<Duration> ttl) {
    private static final int SHOWN = 64;

    /** Copies the list. */
    public Node {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        nodes = List.copyOf(nodes);
        requireNonNull(expiration, "expiration");
        requireNonNull(ttl, "ttl");
    }

    /** Compares the two nodes, including all their descendants. */
    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof Node that)) {
            return false;
        }
        // Iterate instead of recursing, because a deep directory tree could overflow the stack.
        Deque<Node> left = new ArrayDeque<>(List.of(this));
        Deque<Node> right = new ArrayDeque<>(List.of(that));
        while (!left.isEmpty()) {
            Node one = left.pop();
            Node another = right.pop();
            if (!one.hasFieldsOf(another)) {
                return false;
            }
            one.nodes.forEach(left::push);
            another.nodes.forEach(right::push);
        }
        return true;
    }

    private boolean hasFieldsOf(Node other) {
        return modifiedIndex == other.modifiedIndex
                && createdIndex == other.createdIndex
                && dir == other.dir
                && nodes.size() == other.nodes.size()
                && key.equals(other.key)
                && value.equals(other.value)
                && expiration.equals(other.expiration)
                && ttl.equals(other.ttl);
    }

    /** Returns a hash of the node's own fields and the number of its children. */
    @Override
    public int hashCode() {
        return Objects.hash(key, value, dir, nodes.size(), createdIndex, modifiedIndex, expiration, ttl);
    }

    /** Returns a one-line summary, with the number of children and at most 64 characters of the value. */
    @Override
    public String toString() {
        String shown = value.length() > SHOWN ? value.substring(0, SHOWN) + "…" : value;
        return "Node[" + ServerText.printable(key) + ": "
                + (dir ? "directory of " + nodes.size() : "\"" + ServerText.printable(shown) + "\"")
                + ", created " + createdIndex + ", modified " + modifiedIndex
                + expiration.map(at -> ", expires " + at).orElse("") + "]";
    }
}
