package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import java.net.URI;

/** Makes the exceptions with which a watch ends. */
final class WatchExceptions {
    private WatchExceptions() {}

    /**
     * Returns whether a failure ends the watch. Internal errors do, and so do all refusals but two. A refusal for an
     * unknown reason may come from a restarting proxy. A compaction during a paged read fails only that read.
     */
    static boolean isFinal(RuntimeException failure) {
        return isInternalError(failure)
                || (failure instanceof RefusedException refused
                        && refused.reason() != RefusedException.Reason.OTHER
                        && refused.reason() != RefusedException.Reason.COMPACTED);
    }

    /** Returns whether work has ended because the client's own code threw. */
    static boolean isInternalError(RuntimeException failure) {
        return failure instanceof CallCancelledException && failure.getCause() != null;
    }

    static RuntimeException clientClosed(WatchedRange range) {
        return new CallCancelledException(
                "the watch of " + range + " was cancelled, because the client was closed", Outcome.NOT_APPLIED);
    }

    static RuntimeException internalError(WatchedRange range, Throwable cause) {
        return new CallCancelledException(
                "the watch of " + range + " was cancelled, because the client threw " + cause,
                Outcome.NOT_APPLIED,
                cause);
    }

    static GrpcStream.End tooLarge(WatchedRange range, URI target, int bodyLimit) {
        String message = "the watch of " + range + " has ended, because a change is longer than the body limit of "
                + bodyLimit + " bytes; raise bodyLimit in the builder, and watch again from the last position";
        return new GrpcStream.End(
                GrpcStream.End.Kind.REFUSED,
                () -> new InvalidResponseException(
                        message, Targets.endpointOf(target), 200, Outcome.NOT_APPLIED, null));
    }

    static RuntimeException gap(WatchedRange range, WatchTask.ReportGap gap) {
        long to = gap.position().revision();
        String lost = switch (gap.reason()) {
            case HISTORY_CLEARED ->
                "changes of the revisions " + gap.from() + " to " + to
                        + " may be lost, because the cluster has compacted its history";
            case OTHER_CLUSTER ->
                "changes from revision " + gap.from() + " on may be lost, because another cluster responds, "
                        + gap.position().clusterId() + " at revision " + to;
            case WENT_BACK ->
                "changes from revision " + gap.from() + " on may be lost, because the cluster, now at revision " + to
                        + ", has another history: it was restored from a backup or has started again without its data,"
                        + " or the watch started after its present";
        };
        return new WatchGapException(
                "watch of " + range + ": " + lost
                        + "; read the range and watch from there, or ask for snapshotAfterGap(), which does that",
                gap.from(),
                gap.reason(),
                gap.position());
    }
}
