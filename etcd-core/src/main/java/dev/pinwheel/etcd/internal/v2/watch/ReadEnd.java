package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import dev.pinwheel.etcd.v2.keys.Node;
import java.net.URI;
import java.util.Optional;

/** How a quorum read ended. */
sealed interface ReadEnd {

    /**
     * The read returned the watched key's state. {@code node} is empty if the key does not exist.
     *
     * @param clusterId the member's cluster ID; empty if missing or invalid
     */
    record Found(URI endpoint, String clusterId, long index, Optional<Node> node) implements ReadEnd {}

    /** etcd rejected the read for a reason other than a missing key. */
    record Refused(ErrorBody error, URI endpoint) implements ReadEnd {}

    /** No endpoint answered. */
    record Failed() implements ReadEnd {}

    /** The response was invalid. */
    record Invalid(InvalidResponse response) implements ReadEnd {}
}
