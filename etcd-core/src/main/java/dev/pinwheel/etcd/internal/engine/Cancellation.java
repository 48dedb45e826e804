package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.FailoverCall.Reason;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Durations;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends one call at its deadline, or when it is cancelled (F12). Only the first cause counts. If the call is waiting,
 * this class decides whether the wait or the call has ended first. Thread-safe.
 */
final class Cancellation {
    /** Follows "was cancelled, because ". */
    static final String CLOSED = "the client was closed";

    /** Why the call has to end. In messages, the description follows the name of the request. */
    record Cause(Reason reason, String description) {
        boolean isDeadline() {
            return reason == Reason.DEADLINE;
        }
    }

    private final Consumer<Cause> stopCall;
    private final AtomicReference<@Nullable Cause> cause = new AtomicReference<>();
    private final AtomicReference<@Nullable Consumer<Cause>> leaveWait = new AtomicReference<>();

    /** The thread that ends the call runs {@code stopCall}. */
    Cancellation(Consumer<Cause> stopCall) {
        this.stopCall = stopCall;
    }

    void cancel(String reason) {
        request(new Cause(Reason.CANCELLED, "was cancelled, because " + reason));
    }

    void expire(Deadline passed) {
        request(new Cause(Reason.DEADLINE, "did not end within its deadline of " + Durations.text(passed.allowed())));
    }

    private void request(Cause why) {
        if (cause.compareAndSet(null, why)) {
            stopCall.accept(why);
            leaveWaitIfRequested();
        }
    }

    boolean isRequested() {
        return cause.get() != null;
    }

    /** Returns null while the call may go on. */
    @Nullable
    Cause cause() {
        return cause.get();
    }

    /**
     * Begins a wait, and returns the action that ends it and runs {@code next}. If the call has to end before that,
     * {@code ifEnded} runs instead. A call has one wait at a time.
     */
    Runnable beginWait(Runnable next, Consumer<Cause> ifEnded) {
        waitForEnd(ifEnded);
        return () -> {
            if (leaveWait.compareAndSet(ifEnded, null)) {
                next.run();
            }
        };
    }

    /** Begins a wait that lasts until the call has to end. */
    private void waitForEnd(Consumer<Cause> then) {
        leaveWait.set(then);
        leaveWaitIfRequested();
    }

    private void leaveWaitIfRequested() {
        Cause why = cause.get();
        if (why == null) {
            return;
        }
        Consumer<Cause> leave = leaveWait.getAndSet(null);
        if (leave != null) {
            leave.accept(why);
        }
    }
}
