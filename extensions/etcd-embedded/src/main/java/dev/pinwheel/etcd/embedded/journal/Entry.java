package dev.pinwheel.etcd.embedded.journal;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * One request that a member received, and its effect when the journal was read.
 *
 * @param number 1 for the first request to the cluster; clearing the journal does not reset it
 * @param appliedIndex present if the request changed keys. In v3, this is the revision. In v2, it is the node's
 *     {@code modifiedIndex}, which equals the response's {@code X-Etcd-Index}
 * @param status the HTTP status in v2, or the gRPC status in v3, where 0 means success. Empty if there was no response,
 *     or a fault dropped or corrupted it. If a fault replaces the response, v2 records the injected status and v3
 *     records none. For a v2 watch, this is the status sent with the response headers
 * @param fault the fault that applied to the request, see {@link dev.pinwheel.etcd.embedded.Faults}
 */
public record Entry(
        long number,
        ReceivedRequest request,
        Effect effect,
        OptionalLong appliedIndex,
        OptionalInt status,
        Optional<Fault> fault) {

    /**
     * Returns whether the member responded, that is, whether {@link #status()} is present. This does not prove that the
     * client received the response, or that a streaming response has ended.
     */
    public boolean isAnswered() {
        return status.isPresent();
    }

    /** Returns the entry in one line. */
    @Override
    public String toString() {
        return number + " " + request + ": " + effect
                + (appliedIndex.isPresent() ? " at " + appliedIndex.getAsLong() : "")
                + (status.isPresent() ? ", status " + status.getAsInt() : ", not answered")
                + fault.map(befell -> ", " + befell).orElse("");
    }
}
