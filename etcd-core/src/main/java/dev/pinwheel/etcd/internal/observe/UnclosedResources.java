package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Closes resources that the application can no longer reach and has not closed, and reports where they were opened. Has
 * no thread of its own. Thread-safe.
 *
 * <pre>{@code
 * Handle handle = new Handle(lease);                                  // only the application refers to it
 * handle.tracked = unclosed.track(handle, "the lease 4711", lease::revoke);
 * }</pre>
 *
 * <p>A method of the handle that waits ends with {@link Reference#reachabilityFence}. Otherwise the JVM may take the
 * handle for unreachable during its last call.
 */
public final class UnclosedResources {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Timer timer;
    private final Executor callbacks;
    private final ClientEvents events;
    private final ReferenceQueue<Object> unreachable = new ReferenceQueue<>();
    private final Set<Tracked> tracked = new OrderedSet<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();

    public UnclosedResources(Timer timer, Executor callbacks, ClientEvents events) {
        this.timer = timer;
        this.callbacks = callbacks;
        this.events = events;
    }

    /** A resource that is not closed yet. */
    public interface Tracking {
        /** The application has closed the resource. */
        void closed();
    }

    /** Ends the tracking of one handle. Not a record, because it extends a reference. */
    private final class Tracked extends PhantomReference<Object> implements Tracking {
        private final String what;
        private final Runnable close;
        private final Throwable openedHere;

        private Tracked(Object handle, String what, Runnable close, Throwable openedHere) {
            super(handle, unreachable);
            this.what = what;
            this.close = close;
            this.openedHere = openedHere;
        }

        @Override
        public void closed() {
            tracked.remove(this);
            clear();
        }
    }

    /**
     * Begins to track a resource, which the calling thread has opened.
     *
     * @param handle what the application refers to
     * @param what names the resource in messages, such as "the watch of config/"
     * @param close closes the resource, on the executor for callbacks. Must not refer to the handle
     */
    public Tracking track(Object handle, String what, Runnable close) {
        return track(handle, what, close, new Throwable("opened here"));
    }

    /**
     * Begins to track a resource that another thread has opened.
     *
     * @param openedHere its stack trace shows where
     */
    public Tracking track(Object handle, String what, Runnable close, Throwable openedHere) {
        Tracked one = new Tracked(handle, what, close, openedHere);
        tracked.add(one);
        if (isChecking.compareAndSet(false, true)) {
            checkLater();
        }
        return one;
    }

    private void close(Tracked forgotten) {
        callbacks.execute(forgotten.close);
    }

    private void checkLater() {
        timer.after(INTERVAL, this::check);
    }

    private void check() {
        for (Reference<?> next = unreachable.poll(); next != null; next = unreachable.poll()) {
            Tracked forgotten = (Tracked) next;
            if (tracked.remove(forgotten)) {
                events.notClosed(forgotten.what, forgotten.openedHere);
                close(forgotten);
            }
        }
        if (!tracked.isEmpty()) {
            checkLater();
            return;
        }
        isChecking.set(false);
        if (!tracked.isEmpty() && isChecking.compareAndSet(false, true)) {
            checkLater();
        }
    }
}
