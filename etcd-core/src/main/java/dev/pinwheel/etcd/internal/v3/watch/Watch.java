package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.engine.WatchLag;
import dev.pinwheel.etcd.internal.stream.EventSource;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import dev.pinwheel.etcd.internal.v3.GrpcStream;
import dev.pinwheel.etcd.internal.v3.wire.WatchedChange;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one watch: does what its {@link WatchState} decides, and delivers its events as its listener requests them. Has
 * no thread of its own. If too many events wait for the listener, the watch leaves the stream that it shares with
 * others. When they are taken, it goes on with one that can wait for it.
 *
 * <p>Handles everything that happens in one order. Thread-safe.
 */
final class Watch implements EventSource {
    private final Watches watches;
    private final WatchedRange range;
    private final Listener<WatchEvent> listener;
    private final Runnable whenMoved;
    private final Backlog backlog;
    private final WatchLag withoutStream = new WatchLag();
    private final SerialExecutor serial = new SerialExecutor(Runnable::run);

    private volatile WatchPosition position;
    private volatile boolean hasEnded;
    private volatile @Nullable WatchStream lastStream;

    // Only tasks of the serial executor use the fields below.
    private WatchState state;
    private boolean hasBegun;
    private boolean isBehind;
    private Runnable takeMore = () -> {};
    private @Nullable Object current; // What the watch is doing. The results of anything else are dropped.
    private Runnable stopCurrent = () -> {};

    /**
     * A watch that has not started.
     *
     * @param whenMoved runs when {@link #position()} has moved. Must not block
     */
    Watch(
            Watches watches,
            WatchedRange range,
            WatchOptions options,
            Listener<WatchEvent> listener,
            Runnable whenMoved) {
        this.watches = watches;
        this.range = range;
        this.listener = listener;
        this.whenMoved = whenMoved;
        this.backlog = watches.newBacklog(listener);
        this.state = WatchState.of(options);
        this.position = state.position();
    }

    /** Returns steps that start the watch. If it begins with a read, they end after it, or with its failure. */
    Steps<EventSource> opening() {
        Steps<Runnable> first = state.task() instanceof WatchTask.Read read
                ? range.reader().read(read.withEntries()).map(found -> () -> advance(state.read(found)))
                : Steps.done(this::act);
        return first.then(step -> {
            begin(step);
            return Steps.done(this);
        });
    }

    @Override
    public void start() {
        begin(this::act);
    }

    private void begin(Runnable firstStep) {
        inOrder(() -> {
            withoutStream.behind();
            watches.add(this);
            hasBegun = true;
            firstStep.run();
        });
    }

    long lag() {
        return Math.max(withoutStream.nanos(), backlog.lag());
    }

    WatchedRange range() {
        return range;
    }

    @Override
    public WatchPosition position() {
        return position;
    }

    /**
     * Asks the member how far the watch has come. The member responds only if it has sent all changes.
     *
     * @return whether the member can report that
     */
    boolean requestProgress() {
        WatchStream stream = lastStream;
        return stream == null || stream.requestProgress();
    }

    @Override
    public void request(int events) {
        inOrder(() -> {
            backlog.request(events);
            deliver();
        });
    }

    @Override
    public void cancel() {
        inOrder(this::stop);
    }

    /** Ends the watch for a reason that another part of the client has found. */
    void end(RuntimeException reason) {
        inOrder(() -> end(() -> reason));
    }

    /** Ends the watch because its client is closed. */
    void clientClosed() {
        inOrder(() -> end(() -> WatchExceptions.clientClosed(range)));
    }

    /** Does the next task, unless the watch is busy or its listener has to catch up. */
    private void act() {
        if (!hasBegun || hasEnded || current != null) {
            return;
        }
        boolean canWait = isBehind || !(state.task() instanceof WatchTask.Receive);
        if (canWait && !backlog.isEmpty()) {
            return;
        }
        Duration pause = state.pause(watches.random());
        if (pause.isZero()) {
            begin(state.task());
        } else {
            Object waiting = new Object();
            Timer.Task wake = watches.timer().after(pause, () -> ifCurrent(waiting, () -> begin(state.task())));
            doing(waiting, wake::cancel);
        }
    }

    private void begin(WatchTask task) {
        if (task instanceof WatchTask.Read read) {
            read(read);
        } else if (task instanceof WatchTask.ReportGap gap) {
            end(() -> WatchExceptions.gap(range, gap));
        } else {
            MemberWatch created = watches.request(this, state.options(), state.next());
            WatchStream stream = watches.stream(isBehind);
            isBehind = false;
            lastStream = stream;
            doing(created, () -> stream.cancel(created));
            stream.create(created);
        }
    }

    private void read(WatchTask.Read task) {
        CompletableFuture<RangeRead> read = task instanceof WatchTask.Verify
                ? watches.readRevision(range.reader())
                : range.reader().start(task.withEntries());
        doing(read, () -> read.cancel(true));
        Futures.whenDone(
                read,
                (found, failure) -> ifCurrent(read, () -> {
                    current = null;
                    if (failure == null) {
                        watches.reportGap(this, task);
                        advance(state.read(found));
                    } else {
                        readFailed(failure);
                    }
                }));
    }

    /** A watch that has begun waits for the cluster as long as it takes. */
    private void readFailed(Throwable failure) {
        if (failure instanceof RuntimeException reason
                && (WatchExceptions.isFinal(reason) || state.task() instanceof WatchTask.Begin)) {
            end(() -> reason);
        } else {
            advance(state.failed());
        }
    }

    private void doing(Object what, Runnable stop) {
        current = what;
        stopCurrent = stop;
    }

    private void stopCurrent() {
        withoutStream.behind();
        Runnable stop = stopCurrent;
        current = null;
        stopCurrent = () -> {};
        stop.run();
    }

    private void advance(WatchState next) {
        boolean isDone = !(next.task() instanceof WatchTask.Receive);
        state = next;
        if (isDone) {
            stopCurrent();
        }
        deliver();
    }

    private void advance(WatchStep step) {
        for (WatchEvent event : step.events()) {
            if (!range.hides(event)) {
                backlog.add(event);
            }
        }
        advance(step.state());
    }

    private void deliver() {
        // While an event waits, or was delivered and perhaps not taken, the position stays before it.
        if (backlog.deliver() && !position.equals(state.position())) {
            position = state.position();
            whenMoved.run();
        }
        if (!backlog.isLarge()) {
            Runnable take = takeMore;
            takeMore = () -> {};
            take.run();
        }
        act();
    }

    private void end(Supplier<RuntimeException> reason) {
        stop();
        listener.ended(reason);
    }

    private void stop() {
        hasEnded = true;
        stopCurrent();
        backlog.clear();
        watches.remove(this);
    }

    // The stream that carries the watch calls the methods below, on any thread.

    void created(MemberWatch by, Header header) {
        ifCurrent(by, () -> {
            withoutStream.caughtUp();
            advance(state.created(header.clusterId(), header.revision()));
        });
    }

    /** Returns whether the watch takes more changes. Otherwise it leaves the stream, and receives them again later. */
    boolean hasRoom(MemberWatch by) {
        boolean isFull = backlog.isFull();
        if (isFull) {
            interrupted(by);
        }
        return !isFull;
    }

    /** Runs an action when the listener has taken most events. */
    void whenCaughtUp(MemberWatch by, Runnable action) {
        ifCurrent(by, () -> {
            takeMore = action;
            deliver();
        });
    }

    /**
     * Changes have arrived.
     *
     * @param size how many bytes they take until they are events
     */
    void received(MemberWatch by, List<WatchedChange> changes, boolean isFragment, int size) {
        backlog.reserve(size);
        ifCurrent(by, () -> advance(state.received(changes, isFragment)));
        serial.execute(() -> backlog.release(size));
    }

    /** All changes up to the revision of the header were sent before. */
    void progressed(MemberWatch by, Header header) {
        ifCurrent(by, () -> advance(state.progressed(header.revision())));
    }

    /** The member no longer has the changes that the watch needs. */
    void compacted(MemberWatch by) {
        ifCurrent(by, () -> advance(state.compacted()));
    }

    /** The watch has to go on with another stream. */
    void interrupted(MemberWatch by) {
        ifCurrent(by, () -> {
            isBehind = backlog.isLarge();
            stopCurrent();
            advance(state.interrupted());
        });
    }

    /** The member has ended this watch, or has not created it. */
    void ended(MemberWatch by, GrpcStream.End how) {
        ifCurrent(by, () -> {
            if (how.kind() == GrpcStream.End.Kind.REFUSED) {
                end(how.exception());
            } else {
                stopCurrent();
                advance(state.failed());
            }
        });
    }

    private void ifCurrent(Object expected, Runnable action) {
        inOrder(() -> {
            if (expected.equals(current)) {
                action.run();
            }
        });
    }

    /** Runs the task after those before it, unless the watch has ended. */
    private void inOrder(Runnable task) {
        serial.execute(() -> {
            if (!hasEnded) {
                try {
                    task.run();
                } catch (RuntimeException | Error broken) {
                    end(() -> watches.isClosed()
                            ? WatchExceptions.clientClosed(range)
                            : WatchExceptions.broken(range, broken));
                }
            }
        });
    }
}
