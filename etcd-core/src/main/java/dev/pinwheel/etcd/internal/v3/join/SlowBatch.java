package dev.pinwheel.etcd.internal.v3.join;

import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.wire.PartialTxn;
import dev.pinwheel.etcd.v3.kv.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Decides which gets of a batch to resend once its response has used a third of its time (K8.5). The batch keeps
 * running, so the resent results cross the link twice. That is worthwhile only if they are small, or if the batch would
 * fail anyway.
 */
final class SlowBatch {
    /** The other results are small if together they are at most one part in this many of the response. */
    private static final int SMALL_PARTS = 4;

    /**
     * The batch will be late if less than one part in this many has arrived. That leaves a margin, because a download
     * often starts slowly.
     */
    private static final int LATE_PARTS = 4;

    private SlowBatch() {}

    /**
     * Returns the gets to resend. They never include the one whose result is arriving.
     *
     * @param gets the transaction's operations
     * @param received the response body so far
     * @param length the announced length of the whole body
     */
    static List<Operation> toResend(List<Operation> gets, byte[] received, long length) {
        Optional<PartialTxn> arriving =
                PartialTxn.read(received, GrpcCalls.PREFIX_LENGTH).filter(result -> result.operation() < gets.size());
        long otherBytes = length - arriving.map(PartialTxn::resultBytes).orElse(0L);
        boolean willBeLate = received.length < length / LATE_PARTS;
        if (!willBeLate && otherBytes > length / SMALL_PARTS) {
            return List.of();
        }
        Optional<Operation> kept = arriving.map(result -> gets.get(result.operation()));
        return gets.stream().filter(get -> !kept.equals(Optional.of(get))).toList();
    }
}
