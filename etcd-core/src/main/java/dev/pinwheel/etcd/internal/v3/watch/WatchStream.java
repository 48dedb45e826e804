package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.GrpcStreams;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.WatchRequests;
import dev.pinwheel.etcd.internal.v3.wire.WatchResponse;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries any number of watches, or one that is slow. Ends when unused for some seconds. Thread-safe. */
final class WatchStream implements GrpcStream.Listener {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Watches watches;
    private final GrpcStreams streams;
    private final boolean isOwn;
    private final Runnable whenEnded;
    private final MemberWatches members = new MemberWatches();
    private final SerialExecutor requests = new SerialExecutor(Runnable::run);
    private volatile @Nullable GrpcStream stream;
    private volatile boolean isRetired;

    /** Whether a message has arrived since the last check; on the stream of a slow watch, one with changes. */
    private volatile boolean hasResponded = true;

    // Only tasks of the serial executor use the fields below.
    private boolean isOpening;
    private boolean hasEnded;

    // Only received() changes the fields below.
    private volatile boolean isProgressOrdered = true;
    private boolean hasCreated;

    private WatchStream(Watches watches, GrpcStreams streams, boolean isOwn, Runnable whenEnded) {
        this.watches = watches;
        this.streams = streams;
        this.isOwn = isOwn;
        this.whenEnded = whenEnded;
    }

    /** A stream for many watches. The member sends as fast as it can. The first watch opens the stream. */
    static WatchStream shared(Watches watches, GrpcStreams streams) {
        return new WatchStream(watches, streams, false, () -> {});
    }

    /** A stream for one slow watch. The member sends only what the watch has room for. */
    static WatchStream ofSlowWatch(Watches watches, GrpcStreams streams, Runnable whenEnded) {
        return new WatchStream(watches, streams, true, whenEnded);
    }

    private void openAfter(Duration pause) {
        isOpening = true;
        if (pause.isZero()) {
            open();
        } else {
            streams.timer().after(pause, () -> requests.execute(this::open));
        }
    }

    private void open() {
        List<MemberWatch> first = members.next();
        if (first.isEmpty() || hasEnded) {
            close(); // A member that gets no request does not respond, and would become suspect.
            return;
        }
        try {
            GrpcStream opened = streams.openWatches(this);
            stream = opened;
            opened.fetch(isOwn ? 1 : Long.MAX_VALUE);
            opened.send(WatchRequests.progress()); // See isProgressOrdered.
            first.forEach(one -> opened.send(one.request()));
            checkLater();
        } catch (IllegalStateException clientClosed) {
            close();
        }
    }

    /** Whether new watches need another stream. */
    boolean isRetired() {
        return isRetired;
    }

    /** Asks the member to begin a watch. */
    void create(MemberWatch one) {
        requests.execute(() -> {
            if (hasEnded) {
                one.watch().interrupted(one);
                return;
            }
            members.add(one);
            if (stream != null) {
                createNext();
            } else if (!isOpening) {
                openAfter(watches.pauseBeforeStream());
            }
        });
    }

    private void createNext() {
        GrpcStream open = stream;
        if (open != null) {
            members.next().forEach(one -> open.send(one.request()));
        }
    }

    /** Asks the member to end a watch. Its changes that are under way are dropped. */
    void cancel(MemberWatch one) {
        one.cancelled();
        GrpcStream open = stream;
        if (isOwn) {
            requests.execute(this::close); // The member may be waiting until the client reads.
        } else if (open != null && members.remove(one)) {
            open.send(WatchRequests.cancel(one.id()));
        }
    }

    /** Asks how far the watches have come. Returns whether the member can report that, if it has sent all changes. */
    boolean requestProgress() {
        GrpcStream open = stream;
        if (open != null && isProgressOrdered) {
            open.send(WatchRequests.progress());
        }
        return isProgressOrdered;
    }

    private void checkLater() {
        streams.timer().after(CHECK_INTERVAL, () -> requests.execute(this::check));
    }

    private void check() {
        GrpcStream open = stream;
        if (hasEnded || open == null) {
            return;
        }
        boolean isUnused = isOwn ? !hasResponded : members.isEmpty();
        if (isUnused || !streams.endpoints().contains(open.endpoint())) {
            close();
            return;
        }
        if (!hasResponded) {
            streams.ifUnreachable(open.endpoint(), () -> requests.execute(this::close));
        }
        hasResponded = false;
        if (!isOwn && !members.isProxy()) {
            open.send(WatchRequests.progress()); // Most members respond, and so show that the connection works.
        }
        checkLater();
    }

    /** Ends the stream. Its watches go on with another one. */
    private void close() {
        GrpcStream open = stream;
        if (open != null) {
            open.close();
        }
        endAll(one -> one.watch().interrupted(one));
    }

    private void endAll(Consumer<MemberWatch> end) {
        isRetired = true;
        if (!hasEnded) {
            hasEnded = true;
            whenEnded.run();
        }
        members.clear().forEach(end);
    }

    @Override
    public void received(byte[] message) {
        watches.streamResponded();
        hasResponded |= !isOwn;
        try {
            WatchResponse response = WatchResponse.read(message);
            if (response.isCreated()) {
                created(response);
            } else if (response.id() == WatchResponse.NO_WATCH) {
                progressed(response);
            } else {
                members.find(response.id()).ifPresent(one -> pass(response, one, message.length));
            }

        } catch (MalformedMessageException malformed) {
            GrpcStream open = stream;
            if (open != null) {
                open.close();
                ended(open.invalid(malformed));
            }
        }
    }

    private void created(WatchResponse response) throws MalformedMessageException {
        MemberWatch one = members.created(response.id(), response.isCanceled());
        hasCreated = true;
        isProgressOrdered &= !members.isProxy(); // Proxies report progress only by themselves.
        requests.execute(this::createNext);
        if (response.isCanceled()) {
            refused(one, response);
        } else if (one.isCancelled()) {
            cancel(one);
        } else {
            one.watch().created(one, response.header());
        }
    }

    /**
     * Older versions of etcd report progress before changes that came earlier. They also do so while there is no watch,
     * and others do not. So this stream begins with a request for progress, and a response to it is a warning.
     */
    private void progressed(WatchResponse response) {
        if (!hasCreated) {
            isProgressOrdered = false;
        }
        if (isProgressOrdered) {
            members.created().forEach(one -> one.watch().progressed(one, response.header()));
        }
    }

    private void pass(WatchResponse response, MemberWatch one, int size) {
        if (response.isCanceled()) {
            members.remove(one);
            if (response.compactRevision() > 0) {
                one.watch().compacted(one);
            } else {
                refused(one, response);
            }
        } else if (response.changes().isEmpty() && !response.isFragment()) {
            one.watch().progressed(one, response.header());
        } else if (isOwn || one.watch().hasRoom(one)) {
            receive(one, response, size);
        }
    }

    private void receive(MemberWatch one, WatchResponse response, int size) {
        hasResponded = true;
        Watch watch = one.watch();
        try {
            List<WatchedChange> changes = response.changes()
                    .read(watch.range().namespace(), watch.range().keys());
            watch.received(one, changes, response.isFragment(), size);
        } catch (MalformedMessageException malformed) {
            GrpcStream open = stream;
            if (open != null) {
                GrpcStream.End invalid = open.invalid(malformed);
                watch.ended(one, new GrpcStream.End(GrpcStream.End.Kind.REFUSED, invalid.exception()));
            }
        }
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
        GrpcStream open = stream;
        if (open != null) {
            open.fetch(1);
        }
    }

    /** A token stays that of the stream, so after a new login the watch needs another stream. */
    private void refused(MemberWatch one, WatchResponse response) {
        GrpcStream open = stream;
        if (open != null) {
            open.explain(response.cancelReason(), end -> {
                if (end.kind() != GrpcStream.End.Kind.REFUSED) {
                    isRetired = true;
                }
                one.watch().ended(one, end);
            });
        }
    }

    @Override
    public void ended(GrpcStream.End end) {
        requests.execute(() -> {
            boolean isFinal = watches.isFinal(end);
            endAll(
                    isFinal
                            ? one -> one.watch().ended(one, end)
                            : one -> one.watch().interrupted(one));
        });
    }
}
