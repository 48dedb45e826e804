package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.StatusException;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.MalformedMessageException;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Converts exceptions to the statuses that clients see. */
final class Failures {
    /**
     * The status codes after which a request may have been applied: CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED,
     * INTERNAL and UNAVAILABLE.
     */
    private static final Set<Integer> UNCERTAIN = Set.of(1, GrpcStatus.UNKNOWN, 4, 10, GrpcStatus.INTERNAL, 14);

    private Failures() {}

    static GrpcStatus status(Throwable failure) {
        if (failure instanceof CompletionException wrapper && wrapper.getCause() != null) {
            return status(wrapper.getCause());
        }
        if (failure instanceof StatusException known) {
            return known.status();
        }
        if (failure instanceof RequestException refused) {
            return new GrpcStatus(refused.error().grpcCode(), refused.error().text());
        }
        if (failure instanceof MalformedMessageException malformed) {
            return new GrpcStatus(GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + malformed.text());
        }
        return new GrpcStatus(GrpcStatus.UNKNOWN, "the embedded etcd has failed, please report this: " + failure);
    }

    /** Returns whether a status proves that the request changed nothing. */
    static boolean isRefusal(GrpcStatus status) {
        return !UNCERTAIN.contains(status.code());
    }
}
