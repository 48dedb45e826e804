package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.FailoverCall.Reason;
import dev.pinwheel.etcd.internal.protocol.FailureText;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cancellation of one call, either by request or because its deadline has passed (F12). Only the first cause
 * counts. If the end of a wait races with the cancellation, exactly one of them takes effect. Thread-safe.
 */
final class Cancellation {
    /** The cancellation reason when the client closes. It completes the message "... was cancelled because ". */
    static final String CLOSED = "the client was closed";

    /** Why the call was cancelled. In the exception message, the description follows the request's name. */
    record Cause(Reason reason, String description) {
        boolean isDeadline() {
            return reason == Reason.DEADLINE;
        }
    }

    private final Consumer<Cause> stopCall;
    private final AtomicReference<@Nullable Cause> cause = new AtomicReference<>();
    private final AtomicReference<@Nullable Consumer<Cause>> cancelWait = new AtomicReference<>();

    /** Creates the cancellation of a new call. The first thread that cancels the call runs {@code stopCall}. */
    Cancellation(Consumer<Cause> stopCall) {
        this.stopCall = stopCall;
    }

    void cancel(String reason) {
        request(new Cause(Reason.CANCELLED, "was cancelled because " + reason));
    }

    void expire(Deadline passed) {
        request(new Cause(Reason.DEADLINE, FailureText.exceeded(passed)));
    }

    private void request(Cause why) {
        if (cause.compareAndSet(null, why)) {
            stopCall.accept(why);
            cancelWaitIfRequested();
        }
    }

    boolean isRequested() {
        return cause.get() != null;
    }

    /** Returns why the call was cancelled; null if it was not. */
    @Nullable
    Cause cause() {
        return cause.get();
    }

    /**
     * Marks the call as waiting, and returns the action that ends the wait and runs {@code next}. If the call is
     * cancelled first, {@code ifEnded} runs instead, and the returned action does nothing. A call has only one wait at
     * a time.
     */
    Runnable beginWait(Runnable next, Consumer<Cause> ifEnded) {
        onCancel(ifEnded);
        return () -> {
            if (cancelWait.compareAndSet(ifEnded, null)) {
                next.run();
            }
        };
    }

    /** Arranges for {@code then} to run when the call is cancelled. Runs it now if that has already happened. */
    private void onCancel(Consumer<Cause> then) {
        cancelWait.set(then);
        cancelWaitIfRequested();
    }

    private void cancelWaitIfRequested() {
        Cause why = cause.get();
        if (why == null) {
            return;
        }
        Consumer<Cause> leave = cancelWait.getAndSet(null);
        if (leave != null) {
            leave.accept(why);
        }
    }
}
