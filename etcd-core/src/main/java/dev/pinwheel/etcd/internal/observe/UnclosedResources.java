package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Reports resources that the application can no longer reach and has not closed, with the place where they were opened.
 * Has no thread of its own. Thread-safe.
 *
 * <p>A garbage collection must change nothing that the application or another process can see. So only a resource that
 * has no effect without its handle is closed, such as a watcher. A method of such a handle that waits ends with
 * {@link Reference#reachabilityFence}. Otherwise the JVM may take the handle for unreachable during its last call.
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
        /** Ends the tracking: the application has closed the resource, or uses it through an action or a listener. */
        void closed();
    }

    /** Ends the tracking of one handle. Not a record, because it extends a reference. */
    private final class Tracked extends PhantomReference<Object> implements Tracking {
        private final String what;
        private final BooleanSupplier isOpen;
        private final Optional<Runnable> close;
        private final Throwable openedHere;

        private Tracked(
                Object handle, String what, BooleanSupplier isOpen, Optional<Runnable> close, Throwable openedHere) {
            super(handle, unreachable);
            this.what = what;
            this.isOpen = isOpen;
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
        return track(handle, what, () -> true, close, new Throwable("opened here"));
    }

    /**
     * Begins to track a resource that another thread has opened.
     *
     * @param isOpen false if the client has closed the resource, because the application has never got it. Must not
     *     refer to the handle
     * @param openedHere its stack trace shows where
     */
    public Tracking track(Object handle, String what, BooleanSupplier isOpen, Runnable close, Throwable openedHere) {
        return add(new Tracked(handle, what, isOpen, Optional.of(close), openedHere));
    }

    /** Begins to track a resource that stays open if the application forgets it. */
    public Tracking report(Object handle, String what, BooleanSupplier isOpen, Throwable openedHere) {
        return add(new Tracked(handle, what, isOpen, Optional.empty(), openedHere));
    }

    private Tracking add(Tracked one) {
        tracked.add(one);
        checkLater();
        return one;
    }

    private void checkLater() {
        if (!tracked.isEmpty() && isChecking.compareAndSet(false, true)) {
            timer.after(INTERVAL, this::check);
        }
    }

    /** Reports one resource at a time, so that thousands of them cannot keep the timer from its other tasks. */
    private void check() {
        Tracked forgotten = (Tracked) unreachable.poll();
        if (forgotten == null) {
            isChecking.set(false);
            checkLater();
            return;
        }
        timer.after(Duration.ZERO, this::check);
        if (tracked.remove(forgotten) && forgotten.isOpen.getAsBoolean()) {
            events.notClosed(forgotten.what, forgotten.close.isPresent(), forgotten.openedHere);
            forgotten.close.ifPresent(callbacks::execute);
        }
    }
}
