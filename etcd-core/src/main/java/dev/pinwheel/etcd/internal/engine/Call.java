package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Recovery.Next;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.FailoverCall;
import dev.pinwheel.etcd.internal.failover.FailoverCall.Reason;
import dev.pinwheel.etcd.internal.failover.RingChange;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way from the permit to the result, in the order of the methods below: it waits for a permit, makes
 * an {@link Attempt}, does what {@link Recovery} decides if that fails, and finishes.
 *
 * <p>The thread that reports the end of an attempt starts the next one. Any thread may end the call at any time.
 */
public final class Call {

    /**
     * Why a call has to end early (F12).
     *
     * @param wasWaiting whether it was waiting for its permit
     */
    private record EarlyEnd(Reason reason, String description, boolean wasWaiting) {}

    private final Engine engine;
    private final CallOptions options;
    private final Request request;
    private final CallLimit.Permit permit;
    private final AtomicReference<@Nullable EarlyEnd> earlyEnd = new AtomicReference<>();
    private final AtomicReference<Next.@Nullable Pause> pause = new AtomicReference<>();
    private volatile @Nullable Attempt running;
    private volatile Timer.Task deadlineTask = Timer.Task.NEVER;

    // One thread after the other uses the fields below.
    private Consumer<CallResult> whenEnded = result -> {};
    private EndpointRing startedFrom;
    private long startedAt;
    private @Nullable Recovery recovery;

    /** A call that has not started. */
    public Call(CallOptions options, Request request) {
        this.engine = options.engine();
        this.options = options;
        this.request = request;
        CallLimit.Permit own = options.isInternal()
                ? CallLimit.Permit.UNLIMITED
                : engine.shared().limit().permit();
        this.permit = request.kind().isWrite() ? engine.writes().before(own) : own;
        this.startedFrom = options.rings().current();
    }

    /** Starts as soon as there is a permit. The consumer gets the result once, and must not block (TC1). */
    public void start(Consumer<CallResult> consumer) {
        whenEnded = consumer;
        options.deadline().ifPresent(until -> deadlineTask = engine.timer().after(until.left(), () -> expire(until)));
        permit.acquire(this::begin, this::beginAfterWait);
        if (earlyEnd.get() != null) {
            stopWaitingForPermit(); // The deadline may have passed before the call joined the queue.
        }
    }

    /** Runs on the thread that has released the permit. */
    private void beginAfterWait() {
        options.caller().ifPresentOrElse(caller -> caller.execute(this::begin), this::begin);
    }

    private void begin() {
        startedFrom = options.rings().current(); // The ring may have changed while the call waited.
        startedAt = System.nanoTime();
        attempt(FailoverCall.on(startedFrom, request.kind()));
    }

    private void attempt(FailoverCall failover) {
        int alternatives = request.kind().isRepeatable() ? failover.untried() - 1 : 0;
        Attempt next = new Attempt(options, failover.endpoint(), request, alternatives) {
            @Override
            void ended(AttemptResult result) {
                attemptEnded(failover, this, checkRevision(result));
            }
        };
        running = next;
        if (earlyEnd.get() != null) {
            next.abort(Attempt.Abort.CALL_ENDED); // Its exchange is cancelled before it is sent.
        }
        next.start();
    }

    private AttemptResult checkRevision(AttemptResult result) {
        boolean isChecked = engine.settings().isMonotonic() && !options.isInternal();
        return isChecked && result instanceof Response response
                ? engine.shared().highest().check(request, response)
                : result;
    }

    private void attemptEnded(FailoverCall failover, Attempt attempt, AttemptResult result) {
        if (result instanceof Response response) {
            responded(failover, response);
        } else if (result instanceof FailedAttempt failed) {
            attemptFailed(failover.failed(failed.failure(), failed.isSilent()), attempt, failed);
        } else if (result instanceof InvalidResponse invalid) {
            report(attempt, new EndpointFailure.Invalid(failover.endpoint(), "answered with " + invalid.fault()));
            goOn(recovery().afterInvalidResponse(failover, invalid));
        } else if (result instanceof RefusedToken refused) {
            recovery()
                    .afterRefusedToken(failover, refused, attempt.token())
                    .ifPresentOrElse(this::goOn, () -> responded(failover, refused.response()));
        }
    }

    private void responded(FailoverCall failover, Response response) {
        options.reportResponse(request, failover.endpoint());
        Response result = failover.outcome() == Outcome.UNKNOWN ? response.repeated() : response;
        finish(result, failover, failover.changeAfterResponse());
    }

    private void attemptFailed(FailoverCall failed, Attempt attempt, FailedAttempt how) {
        if (attempt.wasInterrupted(how)) {
            cancel(Caller.INTERRUPTED);
        } else if (how.isOf(Kind.CLOSED)) {
            cancel("the client was closed");
        }
        EarlyEnd why = earlyEnd.get();
        if (why == null || (why.reason() == Reason.DEADLINE && !why.wasWaiting())) {
            report(attempt, how.failure());
        }
        if (why == null) {
            goOn(recovery().afterFailure(failed));
        } else {
            finishEarly(failed, why);
        }
    }

    private void report(Attempt attempt, EndpointFailure failure) {
        attempt.report(failure.description());
        options.observeFailure(failure);
    }

    private void goOn(Next next) {
        if (next instanceof Next.Retry retry) {
            attempt(retry.failover());
        } else if (next instanceof Next.Pause begun) {
            pause.set(begun);
            endPause(); // The call may have ended since its last attempt.
            Futures.onSuccess(begun.then(), then -> {
                if (pause.getAndSet(null) != null) {
                    goOn(then.get());
                }
            });
        } else if (next instanceof Next.End end) {
            finish(end.result(), end.failed(), end.change());
        }
    }

    /** Tells the ring what the call has learned, releases the permit, and passes the result on. */
    private void finish(CallResult result, FailoverCall failover, UnaryOperator<EndpointRing> change) {
        Optional<RingChange> made = options.rings().report(startedFrom, change);
        if (result instanceof Response && !failover.failures().isEmpty()) {
            engine.events().failedOver(request, failover.endpoint(), sinceStart(), failover.failures());
        }
        if (made.isPresent()) {
            engine.events().ringChanged(made.get(), request, sinceStart(), failover.failures());
        }
        deadlineTask.cancel();
        permit.release();
        whenEnded.accept(result);
    }

    /** Cancels the call, if it has not ended. The reason follows "was cancelled, because ". */
    public void cancel(String reason) {
        endEarly(Reason.CANCELLED, "was cancelled, because " + reason);
    }

    private void expire(Deadline passed) {
        endEarly(Reason.DEADLINE, "did not end within its deadline of " + DurationText.of(passed.allowed()));
    }

    /** Ends whatever the call waits for. Only the first reason counts, and a complete response still wins. */
    private void endEarly(Reason reason, String description) {
        if (earlyEnd.compareAndSet(null, new EarlyEnd(reason, description, false))) {
            Attempt current = running;
            if (current == null) {
                stopWaitingForPermit();
            } else {
                current.abort(Attempt.Abort.CALL_ENDED);
                endPause();
            }
        }
    }

    /** The call then begins without a permit, and ends before it sends anything. */
    private void stopWaitingForPermit() {
        if (permit.stopWaiting()) {
            earlyEnd.updateAndGet(why -> why == null ? null : new EarlyEnd(why.reason(), why.description(), true));
            beginAfterWait();
        }
    }

    private void endPause() {
        EarlyEnd why = earlyEnd.get();
        Next.Pause ended = why == null ? null : pause.getAndSet(null);
        if (why != null && ended != null) {
            finishEarly(ended.failed(), why);
        }
    }

    private void finishEarly(FailoverCall failed, EarlyEnd why) {
        CallFailure failure = new CallFailure(failed, why.reason(), why.description(), why.wasWaiting());
        finish(failure, failed, why.wasWaiting() ? UnaryOperator.identity() : failed.changeAfter(why.reason()));
    }

    private Recovery recovery() {
        if (recovery == null) {
            recovery = new Recovery(options, request, startedAt);
        }
        return recovery;
    }

    private Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }
}
