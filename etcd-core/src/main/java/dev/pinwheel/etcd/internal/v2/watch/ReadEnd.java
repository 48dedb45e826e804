package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.json.ErrorBody;
import dev.pinwheel.etcd.v2.keys.Node;
import java.net.URI;
import java.util.Optional;

/** How a quorum read ended. */
sealed interface ReadEnd {

    /**
     * With the state of the watched key.
     *
     * @param clusterId the id of its cluster; empty if it sent no valid one
     */
    record Found(URI endpoint, String clusterId, long index, Optional<Node> node) implements ReadEnd {}

    /** With another refusal. */
    record Refused(ErrorBody error, URI endpoint) implements ReadEnd {}

    /** No endpoint answered. */
    record Failed() implements ReadEnd {}

    /** With an invalid response. */
    record Invalid(InvalidResponse response) implements ReadEnd {}
}
