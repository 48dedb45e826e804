package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import java.net.URI;

/** Creates the exceptions that end a watch. */
final class WatchExceptions {
    private WatchExceptions() {}

    /**
     * Returns whether a failure is permanent, and so ends the watch. Internal errors and rejections are permanent, with
     * two exceptions: {@code OTHER} may come from a restarting proxy, and {@code COMPACTED} fails only the paged read
     * that the compaction interrupted.
     */
    static boolean isFinal(RuntimeException failure) {
        return isInternalError(failure)
                || (failure instanceof RefusedException refused
                        && refused.reason() != RefusedException.Reason.OTHER
                        && refused.reason() != RefusedException.Reason.COMPACTED);
    }

    /** Returns whether the failure was caused by an unexpected exception in the client's own code. */
    static boolean isInternalError(RuntimeException failure) {
        return failure instanceof CallCancelledException && failure.getCause() != null;
    }

    static RuntimeException clientClosed(WatchedRange range) {
        return new CallCancelledException(
                "watch on " + range + " was cancelled because the client was closed", Outcome.NOT_APPLIED);
    }

    static RuntimeException internalError(WatchedRange range, Throwable cause) {
        return new CallCancelledException(
                "watch on " + range + " was cancelled because of an internal client error: " + cause,
                Outcome.NOT_APPLIED,
                cause);
    }

    static GrpcStream.End tooLarge(WatchedRange range, URI target, int bodyLimit) {
        String message = "watch on " + range + " failed because a change is longer than the body limit of " + bodyLimit
                + " bytes. Increase bodyLimit in the builder, then resume from the last position";
        return new GrpcStream.End(
                GrpcStream.End.Kind.REFUSED,
                () -> new InvalidResponseException(
                        message, Targets.endpointOf(target), 200, Outcome.NOT_APPLIED, null));
    }

    static RuntimeException throughProxy(WatchedRange range, URI target) {
        return new InvalidResponseException(
                "watch on " + range + " failed because " + Targets.describe(target)
                        + " responds like etcd grpc-proxy, which can drop changes without reporting it."
                        + " Connect to members running etcd 3.4 or later: directly, through a load balancer,"
                        + " or through etcd gateway",
                Targets.endpointOf(target),
                200,
                Outcome.NOT_APPLIED,
                null);
    }

    static RuntimeException gap(WatchedRange range, WatchTask.ReportGap gap) {
        long to = gap.position().revision();
        String lost = switch (gap.reason()) {
            case HISTORY_CLEARED -> "revisions " + gap.from() + " to " + to + " because etcd compacted its history";
            case OTHER_CLUSTER ->
                "changes starting at revision " + gap.from() + " because a different cluster responded (ID "
                        + gap.position().clusterId() + ", revision " + to + ")";
            case WENT_BACK ->
                "changes starting at revision " + gap.from() + " because the cluster, now at revision " + to
                        + ", has a different history. Either it was restored from a backup, it restarted without its"
                        + " data, or the watch started ahead of the cluster's revision";
        };
        return new WatchGapException(
                "watch on " + range + " may have missed " + lost
                        + ". Reread the range and watch from there, or use snapshotAfterGap()",
                gap.from(),
                gap.reason(),
                gap.position());
    }
}
