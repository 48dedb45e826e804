package dev.pinwheel.etcd.internal.stream;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.runtime.WaitingThreads;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets a thread wait for the events of a source. Fetches one event ahead. Thread-safe. */
public final class BlockingWatcher<E> implements Source.Listener<E> {
    private static final long FOR_EVER = Long.MAX_VALUE / 2; // 146 years.

    private final String awaited;
    private final Function<E, WatchPosition> positionOf;
    private final ClientRuntime runtime;
    private final WaitingThreads waitingThreads;
    private final AtomicLong changes = new AtomicLong();
    private final EventSource source;

    // The lock guards the fields below. Nothing that can block is called while it is held.
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable E ready;
    private @Nullable WatchPosition taken; // The position of the last event that the user has taken.
    private @Nullable WatchPosition passed; // The position of the source at that moment.
    private @Nullable Supplier<RuntimeException> end;
    private boolean isClosed;
    private boolean isPromised; // An iterator has said that there is a next event.

    /**
     * Waits for the events of a new source.
     *
     * @param awaited what the events are, for messages, such as "a change of /foo"
     * @param opening opens the source for this listener
     */
    public BlockingWatcher(
            ClientRuntime runtime,
            String awaited,
            Function<E, WatchPosition> positionOf,
            Function<Source.Listener<E>, EventSource> opening) {
        this.runtime = runtime;
        this.waitingThreads = new WaitingThreads(runtime);
        this.awaited = awaited;
        this.positionOf = positionOf;
        this.source = opening.apply(this);
        source.request(1);
    }

    @Override
    public void event(E event) {
        change(() -> ready = event);
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        change(() -> end = reason);
    }

    /** Waits for the next event. */
    public E next() {
        return take(FOR_EVER).orElseThrow();
    }

    /** Waits for the next event for some time. */
    public Optional<E> next(Duration atMost) {
        if (atMost.isNegative()) {
            throw new IllegalArgumentException(
                    "atMost is " + atMost + "; give zero for an event that is there already, or a time to wait");
        }
        return take(Timer.nanos(atMost));
    }

    private Optional<E> take(long atMost) {
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted();
        }
        Optional<E> event = await(atMost);
        if (event.isPresent()) {
            source.request(1);
        }
        return event;
    }

    private Optional<E> await(long atMost) {
        Supplier<RuntimeException> over;
        lock.lock();
        try {
            if (isPromised && ready != null) {
                return takeReady();
            }
            if (isClosed) {
                throw new IllegalStateException(
                        "the watcher is closed, so it cannot wait for " + awaited + "; open another");
            }
            awaitChange(atMost);
            if (isClosed) {
                throw cancelled("the watcher was closed");
            }
            if (ready != null || end == null) {
                return takeReady();
            }
            over = end;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw interrupted();
        } finally {
            lock.unlock();
        }
        throw over.get();
    }

    /** Releases the lock meanwhile. */
    private void awaitChange(long atMost) throws InterruptedException {
        long start = runtime.nanoTime();
        for (long left = atMost;
                ready == null && end == null && left > 0;
                left = atMost - (runtime.nanoTime() - start)) {
            long seen = changes.get();
            lock.unlock();
            try {
                waitingThreads.await(() -> changes.get() != seen, left);
            } finally {
                lock.lock();
            }
        }
    }

    private Optional<E> takeReady() {
        isPromised = false;
        E event = ready;
        if (event == null) {
            return Optional.empty();
        }
        ready = null;
        taken = positionOf.apply(event);
        passed = source.position();
        return Optional.of(event);
    }

    /** Returns the position after the last event that was taken, or further on if nothing has happened since. */
    public WatchPosition position() {
        lock.lock();
        try {
            WatchPosition now = source.position();
            return taken != null && now.equals(passed) ? taken : now;
        } finally {
            lock.unlock();
        }
    }

    /** Returns an iterator whose {@code hasNext()} waits for an event, and is false when the watcher is closed. */
    public Iterator<E> iterator() {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return awaitPromise();
            }

            @Override
            public E next() {
                return BlockingWatcher.this.next();
            }
        };
    }

    /** Returns true also if next() will throw the reason why there is no event. */
    private boolean awaitPromise() {
        lock.lock();
        try {
            if (!isClosed) {
                awaitChange(FOR_EVER);
            }
            isPromised = !isClosed;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        } finally {
            lock.unlock();
        }
        return isPromised;
    }

    /** Ends the source. A thread that waits for an event gets an exception. */
    public void close() {
        source.cancel();
        change(() -> {
            isClosed = true;
            end = () -> cancelled("the watcher was closed");
        });
    }

    private void change(Runnable news) {
        lock.lock();
        try {
            news.run();
            changes.incrementAndGet();
        } finally {
            lock.unlock();
        }
        waitingThreads.wakeAll();
    }

    private CallCancelledException interrupted() {
        return cancelled("its thread is interrupted");
    }

    private CallCancelledException cancelled(String reason) {
        return new CallCancelledException(
                "waiting for " + awaited + " was cancelled, because " + reason, Outcome.NOT_APPLIED);
    }
}
