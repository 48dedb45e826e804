package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of a node.
 *
 * @param timeToLive empty for a permanent node
 * @param modifiedIndex 0 for the root
 * @param createdIndex 0 for the root
 */
public record Node(Key key, Content content, Optional<TimeToLive> timeToLive, long modifiedIndex, long createdIndex) {

    public sealed interface Content {}

    public record Value(Bytes bytes) implements Content {}

    /** A directory with the children that the client requested. */
    public record Directory(List<Node> nodes) implements Content {}

    /** A deleted or expired file. */
    public record Removed() implements Content {}
}
