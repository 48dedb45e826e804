package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.Optional;

/**
 * The response to a key operation.
 *
 * @param action what etcd did
 * @param nodeIfSent the node after the action. Empty only if {@code noValueOnSuccess} was set; {@link #node()} is more
 *     convenient
 * @param prevNode the node before the action, if it was changed or deleted. Its children are never listed
 * @param index for a write, its index. For a read, the index of the member's store: a watch that starts after it misses
 *     no change
 * @param clusterId the id of the cluster, in hexadecimal; empty if the server sent none
 * @param endpoint the endpoint that responded, as it was configured
 */
public record KeysResponse(
        Action action, Optional<Node> nodeIfSent, Optional<Node> prevNode, long index, String clusterId, URI endpoint) {

    public KeysResponse {
        requireNonNull(action, "action");
        requireNonNull(nodeIfSent, "nodeIfSent");
        requireNonNull(prevNode, "prevNode");
        requireNonNull(clusterId, "clusterId");
        requireNonNull(endpoint, "endpoint");
    }

    /**
     * Returns the node after the action.
     *
     * @throws IllegalStateException if the response has no node, because {@code noValueOnSuccess} was set
     */
    public Node node() {
        return nodeIfSent.orElseThrow(() -> new IllegalStateException(
                "the response has no node because noValueOnSuccess was set. Use index(), or remove that option"));
    }
}
