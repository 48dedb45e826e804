package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Deadline;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import dev.pinwheel.etcd.internal.v3.once.Answer.Changed;
import dev.pinwheel.etcd.internal.v3.once.Answer.Plain;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Applied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Cause;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.NotApplied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Runs one write: does what its {@link WriteState} decides until it is known whether the write was applied. If that
 * takes longer than the caller waits, goes on in the background. Thread-safe.
 */
final class OnceWrite implements PendingWrite {
    private final ExactlyOnce client;
    private final OnceRequests requests;
    private final TimeLimits limits;
    private final OnceFailures failures;
    private final WriteGuard guard;
    private final WriteResult result;
    private final SerialExecutor steps = new SerialExecutor(Runnable::run);
    private final CurrentWork work = new CurrentWork(steps);
    private final Repetitions repetitions = new Repetitions();

    // Only the steps use the fields below.
    private WriteState state = WriteState.begin(0);
    private Optional<Txn.Result> answer = Optional.empty(); // The last one to a copy of the write.
    private boolean isStopped;
    private boolean isNotSent;

    OnceWrite(ExactlyOnce client, OnceRequests requests, Optional<Deadline> deadline) {
        this.client = client;
        this.requests = requests;
        this.limits = TimeLimits.of(deadline);
        this.failures = new OnceFailures(requests.subject(), client.guards(), deadline);
        this.guard = new WriteGuard(client.pool(), client.lease());
        this.result = new WriteResult(failures);
    }

    @Override
    public CompletableFuture<Ending> result() {
        return result.forCaller();
    }

    @Override
    public CompletableFuture<Boolean> settled() {
        return result.settled();
    }

    @Override
    public void startOnCaller() {
        Optional<GuardKey> free = client.pool().takeFree();
        if (free.isEmpty()) {
            start();
            return;
        }
        steps.execute(() -> {
            state = WriteState.begin(guard.take(free));
            try {
                replied(calls(Request.WRITE).await(operation(Request.WRITE)));
            } catch (EtcdException failure) {
                replied(Reply.failed(failure));
            } catch (RuntimeException | Error broken) {
                broken(broken);
            }
        });
    }

    @Override
    public void start() {
        client.pool().take(taken -> steps.execute(() -> begin(taken)));
    }

    private void begin(Optional<GuardKey> taken) {
        if (state.task() instanceof Request) {
            state = WriteState.begin(guard.take(taken));
            next();
        } else {
            client.pool().release(taken); // The caller has not waited so long.
        }
    }

    private void next() {
        if (isStopped || limits.isTimeForTheFence()) {
            state = state.givenUp();
        }
        repetitions.begin(state.task());
        try {
            if (!(state.task() instanceof Request request)) {
                end();
            } else if (request == Request.MAKE_GUARD && guard.name().isEmpty()) {
                findLease();
            } else {
                Calls calls = calls(request).onEngine();
                CompletableFuture<Reply> call = request == Request.READ_HISTORY
                        ? GuardHistory.read(calls, client.watches(), guard.name(), state.guard())
                        : calls.start(operation(request));
                work.follow(call, () -> call.cancel(true), (reply, failure) -> {
                    if (failure == null) {
                        replied(reply);
                    } else {
                        failed(failure);
                    }
                });
            }
        } catch (RuntimeException | Error broken) {
            broken(broken); // For example, because the client was closed.
        }
    }

    private Calls calls(Request request) {
        return limits.calls(client.calls(), request, repetitions.count());
    }

    private ApiCall<Reply> operation(Request request) {
        return switch (request) {
            case MAKE_GUARD -> requests.make(guard.name(), guard.leaseId());
            case WRITE -> requests.write(guard.name(), state.guard());
            case FENCE -> requests.fence(guard.name(), state.guard());
            case DELETE_GUARD -> requests.delete(guard.name(), state.guard());
            case READ_HISTORY -> throw new IllegalArgumentException(request + " takes several calls");
        };
    }

    private void findLease() {
        CompletableFuture<KeptLease> found = client.lease().get();
        work.follow(found, () -> {}, (granted, failure) -> {
            if (failure == null) {
                guard.nameOn(granted);
                next();
            } else {
                failed(failure);
            }
        });
    }

    private void failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof EtcdException known) {
            replied(Reply.failed(known));
        } else {
            broken(cause == null ? failure : cause);
        }
    }

    private void replied(Reply reply) {
        Request asked = (Request) state.task();
        reply.failure().ifPresent(failure -> failures.add(asked, failure));
        if (asked == Request.MAKE_GUARD && isOfLostLease(reply)) {
            guard.forgetLease();
            pause();
            return;
        }
        if (reply.isNotSent()) {
            isNotSent = !state.isOpen(); // Like other writes, it does not wait for a cluster that is down.
            isStopped |= isNotSent;
            pause();
            return;
        }
        if (asked == Request.WRITE || answer.isEmpty()) {
            answer = reply.result().or(() -> answer);
        }
        if (reply.isRepeated()) {
            state = state.after(Plain.UNANSWERED);
        }
        state = state.after(reply.answer());
        if (state.task() instanceof Applied applied) {
            applied(applied, asked == Request.WRITE && reply.answer() instanceof Changed);
        } else if (state.task() == Request.MAKE_GUARD && asked != Request.MAKE_GUARD) {
            guard.forgetName();
            next();
        } else if (state.task() == asked || (asked == Request.DELETE_GUARD && state.task() == Request.FENCE)) {
            pause();
        } else if (state.task() instanceof NotApplied && asked == Request.MAKE_GUARD) {
            notApplied(failures.refusedGuard());
        } else {
            next();
        }
    }

    /** A restored backup, for example, may not have the lease. */
    private static boolean isOfLostLease(Reply reply) {
        return reply.failure()
                .filter(failure ->
                        failure instanceof RefusedException refused && refused.reason() == Reason.LEASE_NOT_FOUND)
                .isPresent();
    }

    /** Waits before a request is repeated, except for the first time. */
    private void pause() {
        Duration time = repetitions.next();
        if (time.isZero() || (isStopped && !state.isOpen())) {
            next();
        } else {
            work.pause(client.timer(), time, this::next);
        }
    }

    private void end() {
        if (!(state.task() instanceof NotApplied notApplied)) {
            release();
            result.unknown(guard.name());
        } else if (notApplied.cause() == Cause.CONDITIONS) {
            Txn.Result unmet = answer.orElseThrow();
            notApplied(requests.view().lock().map(failures::lockLost).orElseGet(() -> () -> unmet));
        } else if (notApplied.cause() == Cause.REFUSED) {
            notApplied(failures.refused());
        } else {
            notApplied(isNotSent ? failures.notSent() : failures.givenUp(guard.isTaken()));
        }
    }

    private void applied(Applied applied, boolean isAnswered) {
        Txn.Result known = answer.orElseThrow();
        release();
        if (isAnswered) {
            result.applied(known);
        } else {
            LostResult lost = LostResult.of(requests.txn(), known.header(), applied);
            result.applied(lost, requests.view(), calls(Request.READ_HISTORY).onEngine());
        }
    }

    private void notApplied(Ending why) {
        release();
        result.notApplied(why);
    }

    private void broken(Throwable cause) {
        release();
        result.broken(cause);
    }

    private void release() {
        guard.release(state.task() instanceof Request ? 0 : state.guard());
        client.ended(this);
    }

    @Override
    public void giveUp(String why) {
        stop(why);
        ifOpen(known -> {
            client.givenUp(this);
            result.stillOpen(client.callbacks());
        });
    }

    /**
     * Sends no further copy of the write, and begins to settle it.
     *
     * @param why see {@link #giveUp}
     */
    void stop(String why) {
        steps.execute(() -> {
            failures.cancelled(why);
            isStopped = true;
            if (state.task() instanceof Request request && (!state.isOpen() || request == Request.WRITE)) {
                if (request == Request.WRITE && work.isRunning()) {
                    state = state.after(Plain.UNANSWERED);
                }
                work.stop();
                next();
            }
        });
    }

    /** Passes on what has failed so far, if it is not known yet whether the write was applied. */
    void ifOpen(Consumer<OnceFailures> action) {
        steps.execute(() -> {
            if (!settled().isDone()) {
                action.accept(failures);
            }
        });
    }

    /** Ends the write without its outcome, because the client is closed. */
    void clientClosed() {
        ifOpen(known -> result.stillOpen(client.callbacks()));
        steps.execute(() -> {
            work.stop();
            broken(new IllegalStateException("the client is closed"));
        });
    }
}
