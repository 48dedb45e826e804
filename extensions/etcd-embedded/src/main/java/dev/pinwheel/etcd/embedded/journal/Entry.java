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
 * @param appliedIndex the index of a change of keys: in v3 the revision; in v2 the {@code modifiedIndex} of the node,
 *     and the {@code X-Etcd-Index} of the response
 * @param status the status of HTTP, or for v3 that of gRPC, where 0 means success; empty if there was no response, or a
 *     fault changed it; for a v2 watch, the status of the head
 * @param fault the fault that applied to the request, see {@link dev.pinwheel.etcd.embedded.Faults}
 */
public record Entry(
        long number,
        ReceivedRequest request,
        Effect effect,
        OptionalLong appliedIndex,
        OptionalInt status,
        Optional<Fault> fault) {

    /** Returns whether the client got a complete response. */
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
