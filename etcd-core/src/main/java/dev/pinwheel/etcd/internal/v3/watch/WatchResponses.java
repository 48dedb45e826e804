package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.WatchResponse;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reads the responses of a {@link WatchStream}, and passes each to the watches that it concerns. */
final class WatchResponses implements GrpcStream.Listener {
    private final WatchStream stream;
    private final MemberWatches members;
    private final ProgressReports<MemberWatch> reports;
    private final boolean isOwn;
    private final Runnable whenResponded;
    private final AtomicBoolean hasResponded = new AtomicBoolean(true);

    /**
     * Nothing has arrived yet.
     *
     * @param isOwn whether the stream carries one slow watch, and waits for it
     */
    WatchResponses(
            WatchStream stream,
            MemberWatches members,
            ProgressReports<MemberWatch> reports,
            boolean isOwn,
            Runnable whenResponded) {
        this.stream = stream;
        this.members = members;
        this.reports = reports;
        this.isOwn = isOwn;
        this.whenResponded = whenResponded;
    }

    /** Returns whether a message has arrived since the last call; on the stream of a slow watch, one with changes. */
    boolean takeSignOfLife() {
        return hasResponded.getAndSet(false);
    }

    @Override
    public void received(byte[] message) {
        Futures.guard(() -> read(message), stream::broke);
    }

    private void read(byte[] message) {
        whenResponded.run();
        if (!isOwn) {
            hasResponded.set(true);
        }
        try {
            WatchResponse response = WatchResponse.read(message);
            if (response.isCreated()) {
                created(response);
            } else if (response.id() == WatchResponse.NO_WATCH) {
                long revision = response.header().revision();
                reports.received(revision, stream.version())
                        .forEach(one -> one.watch().progressed(one, revision));
            } else {
                reports.storeReached(response.header().revision());
                members.find(response.id())
                        .ifPresent(one -> Futures.guard(() -> pass(response, one, message.length), one.watch()::broke));
            }
        } catch (MalformedMessageException malformed) {
            stream.ifOpen(open -> {
                open.close();
                ended(open.invalid(malformed));
            });
        }
    }

    private void created(WatchResponse response) throws MalformedMessageException {
        if (members.endPing()) {
            if (!response.isCanceled()) { // A server that is not etcd may accept the range.
                stream.cancel(response.id());
            }
            stream.createMore();
            return;
        }
        MemberWatch one = members.created(response);
        stream.createMore();
        if (response.isCanceled()) {
            refused(one, response);
        } else if (one.isCancelled()) {
            stream.cancel(one);
        } else if (one.isFiltered() && members.isProxy()) {
            one.watch().reopenUnfiltered(one); // proxyMaySkip has to see every response.
        } else {
            one.watch().created(one, response.header());
        }
    }

    /** A watch that has met a compaction stays here until it cancels itself: until then, etcd reports no progress. */
    private void pass(WatchResponse response, MemberWatch one, int size) {
        if (!response.isCanceled()) {
            if (response.changes().isEmpty() && !response.isFragment()) {
                one.watch().progressed(one, response.header().revision());
            } else if (isOwn || one.watch().hasRoom(one)) {
                receive(one, response, size);
            }
        } else if (response.compactRevision() <= 0) {
            members.remove(one);
            refused(one, response);
        } else if (one.survives(response.compactRevision(), stream.version())) {
            one.watch().interrupted(one);
        } else {
            one.watch().compacted(one);
        }
    }

    private void receive(MemberWatch one, WatchResponse response, int size) {
        hasResponded.set(true);
        Watch watch = one.watch();
        try {
            List<WatchedChange> changes = response.changes()
                    .read(watch.range().namespace(), watch.range().keys());
            watch.received(one, changes, response.isFragment(), size);
            if (!response.isFragment() && proxyMaySkip(one, changes.get(changes.size() - 1), response)) {
                watch.interrupted(one);
            }
        } catch (MalformedMessageException malformed) {
            stream.ifOpen(open -> watch.ended(
                    one,
                    new GrpcStream.End(
                            GrpcStream.End.Kind.REFUSED, open.invalid(malformed).exception())));
        }
    }

    /**
     * {@code etcd grpc-proxy} believes that a watch has reached the revision of its last response. It then merges the
     * watch with another of the same range, and the changes that were still to come are lost.
     */
    private boolean proxyMaySkip(MemberWatch one, WatchedChange last, WatchResponse response) {
        return one.mayHaveMore(last.revision(), response.header().revision()) && members.isProxy();
    }

    /** A token stays that of the stream, so after a new login the watch needs another stream. */
    private void refused(MemberWatch one, WatchResponse response) {
        Futures.guard(
                () -> stream.ifOpen(open -> open.explain(response.cancelReason(), end -> {
                    if (end.kind() != GrpcStream.End.Kind.REFUSED) {
                        stream.retire();
                    }
                    one.watch().ended(one, end);
                })),
                one.watch()::broke); // The stream no longer has this watch.
    }

    /** Fetches the next part when the slow watch has room for it. */
    @Override
    public void partRead() {
        if (!isOwn) {
            return;
        }
        List<MemberWatch> created = members.created();
        if (created.isEmpty()) {
            fetch();
        }
        created.forEach(one -> one.watch().whenCaughtUp(one, this::fetch));
    }

    private void fetch() {
        stream.ifOpen(open -> open.fetch(1));
    }

    @Override
    public void ended(GrpcStream.End end) {
        stream.ended(end);
    }
}
