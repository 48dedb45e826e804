package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs operations. The deadline of a view, if it has one, limits each of them. Thread-safe. */
public final class Calls {
    private final Dispatcher dispatcher;
    private final Callbacks callbacks;
    private final Supplier<Optional<Deadline>> deadlines;
    private final boolean hasDefaultDeadline;

    /**
     * The executor that completes the futures, and so runs their dependent stages. User code must not run on the
     * threads of a transport (TC1).
     */
    public record Callbacks(Executor executor) implements AutoCloseable {

        /** Ends the client's own threads. An executor of the application goes on. */
        @Override
        public void close() {
            if (executor instanceof CallbackThreads own) {
                own.close();
            }
        }
    }

    /** Runs operations without a deadline. */
    public Calls(Dispatcher dispatcher, Callbacks callbacks) {
        this(dispatcher, callbacks, Optional::empty, true);
    }

    private Calls(
            Dispatcher dispatcher,
            Callbacks callbacks,
            Supplier<Optional<Deadline>> deadlines,
            boolean hasDefaultDeadline) {
        this.dispatcher = dispatcher;
        this.callbacks = callbacks;
        this.deadlines = deadlines;
        this.hasDefaultDeadline = hasDefaultDeadline;
    }

    /** Returns a view with a deadline for each operation. */
    public Calls within(Duration allowed) {
        return new Calls(dispatcher, callbacks, () -> Optional.of(Deadline.in(allowed)), false);
    }

    /**
     * Returns a view with a deadline for each operation, except for those that take long by nature.
     *
     * @param first the deadline of operations that begin before the client's first response (F11)
     */
    public Calls withinByDefault(Duration allowed, Duration first) {
        return new Calls(
                dispatcher,
                callbacks,
                () -> Optional.of(Deadline.in(dispatcher.hasReceivedResponse() ? allowed : first)),
                true);
    }

    /**
     * Returns a view for operations that take long by nature: they have no response timeout, and a deadline only if the
     * user has set one for them (F11).
     */
    public Calls forLongOperations() {
        return new Calls(
                dispatcher.withoutResponseTimeout(),
                callbacks,
                hasDefaultDeadline ? Optional::empty : deadlines,
                hasDefaultDeadline);
    }

    /** Returns the deadline of an operation that begins now; empty if it has none. */
    public Optional<Deadline> newDeadline() {
        return deadlines.get();
    }

    /** Returns a view without a deadline. */
    public Calls withoutDeadline() {
        return new Calls(dispatcher, callbacks);
    }

    /** Returns a view whose operations share one deadline, which begins now. */
    public Calls asOne() {
        Optional<Deadline> shared = deadlines.get();
        return new Calls(dispatcher, callbacks, () -> shared, hasDefaultDeadline);
    }

    /** Returns a view whose futures are completed by the engine's threads. What depends on them must not block. */
    public Calls onEngine() {
        return new Calls(dispatcher, new Callbacks(Runnable::run), deadlines, hasDefaultDeadline);
    }

    /** Returns a view that uses one endpoint only, without credentials. Its calls never change the ring. */
    public Calls at(URI endpoint) {
        return new Calls(dispatcher.at(endpoint), callbacks, deadlines, hasDefaultDeadline);
    }

    /**
     * Returns a view that uses these endpoints only, with the client's credentials. Its calls never change the ring.
     *
     * @param members endpoints that are known to belong to the cluster (F10)
     */
    public Calls atMembers(List<URI> members) {
        return new Calls(dispatcher.atMembers(members), callbacks, deadlines, hasDefaultDeadline);
    }

    /** Whether the client may send all that it has to this endpoint without a look at the cluster's members (F10). */
    public boolean trusts(URI endpoint) {
        return !dispatcher.hasCredentials()
                || dispatcher.rings().current().all().contains(endpoint);
    }

    /** Whether a failure comes from an outage, after which a repetition can succeed, and not from a wrong address. */
    public boolean isOutage(Throwable failure) {
        boolean isUnanswered = failure instanceof ClusterException
                || failure instanceof DeadlineExceededException
                || failure instanceof InvalidResponseException; // Of a proxy that reaches no member.
        return isUnanswered && dispatcher.isAnsweredByEtcd();
    }

    /** Opens streams with the same endpoints and timeouts. */
    public Dispatcher dispatcher() {
        return dispatcher;
    }

    /** The executor that completes the futures. */
    public Executor callbacks() {
        return callbacks.executor();
    }

    /** The endpoints in the order in which the next operation tries them. */
    public List<URI> endpoints() {
        return dispatcher.rings().current().fromPin();
    }

    /** Runs an operation and waits for its end. */
    public <T> T await(ApiCall<T> operation) {
        Request request = operation.request();
        Optional<Deadline> until = deadlines.get();
        Response response = dispatcher.call(request, until);
        try {
            return operation.reader().read(request, response);
        } catch (UnreadableResponseException unreadable) {
            throw dispatcher.reject(
                    request, dispatcher.diagnose(response, unreadable, until).join());
        }
    }

    /**
     * Starts an operation.
     *
     * @return the result; cancelling it, or a future derived from it, aborts the call (TC6)
     */
    public <T> CompletableFuture<T> start(ApiCall<T> operation) {
        Optional<Deadline> until = deadlines.get();
        Call call = dispatcher.start(operation.request(), until);
        CallFuture<T> future = new CallFuture<>(() -> call.cancel("its future was cancelled"));
        call.whenEnded(result -> onCallbacks(() -> settle(operation, result, until, future)));
        return future;
    }

    /** Limits work that takes several calls by the deadline of this view. {@code what} names it in messages. */
    public <T> CompletableFuture<T> bounded(String what, CompletableFuture<T> work) {
        CallFuture<T> result = new CallFuture<>(() -> work.cancel(true));
        Timer.Task late = deadlines
                .get()
                .map(until ->
                        dispatcher.timer().after(until.left(), () -> onCallbacks(() -> fail(result, what, until))))
                .orElse(Timer.Task.NEVER);
        var unused = work.whenComplete((value, failure) -> {
            late.cancel();
            onCallbacks(() -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure instanceof CompletionException ? cause(failure) : failure);
                }
            });
        });
        return result;
    }

    /**
     * Returns the user's future for work that acquires something. If it is cancelled, or ends in another way before the
     * work does, the work is cancelled, and what it has acquired is discarded.
     *
     * @param result makes what the user gets
     * @param discard must not block
     */
    public <A, R extends T, T> CompletableFuture<T> acquired(
            CompletableFuture<A> work, Function<A, R> result, Consumer<R> discard) {
        CallFuture<T> future = new CallFuture<>(() -> work.cancel(true));
        var unused = work.whenComplete((value, failure) -> onCallbacks(() -> {
            if (failure != null) {
                future.completeExceptionally(failure instanceof CompletionException ? cause(failure) : failure);
            } else {
                R acquired = result.apply(value);
                if (!future.complete(acquired)) {
                    discard.accept(acquired);
                }
            }
        }));
        var unusedToo = future.whenComplete((value, failure) -> work.cancel(true));
        return future;
    }

    private static void fail(CompletableFuture<?> result, String what, Deadline passed) {
        String message =
                what + " did not end within its deadline of " + passed.allowed().toMillis() + " ms";
        result.completeExceptionally(new DeadlineExceededException(message, Outcome.NOT_APPLIED));
    }

    /**
     * Waits for work that takes several calls, with the limit of {@link #bounded}. An interrupt ends the wait (E1).
     *
     * <p>The thread can be the only one for callbacks, so its result does not go through their executor.
     */
    public <T> T join(String what, CompletableFuture<T> work) {
        CompletableFuture<T> result = onEngine().bounded(what, work);
        try {
            return result.get();
        } catch (InterruptedException interrupted) {
            result.cancel(true);
            Thread.currentThread().interrupt();
            throw new CallCancelledException(
                    what + " was cancelled, because its thread was interrupted", Outcome.NOT_APPLIED);
        } catch (ExecutionException failed) {
            throw failure(what, failed);
        }
    }

    /**
     * Returns the exception for a thread that has waited for the work of others. Its stack trace is that of the waiting
     * thread, because it has to show the application's call.
     */
    public static RuntimeException failure(String what, ExecutionException failed) {
        Throwable reason = cause(failed);
        if (reason instanceof EtcdException known) {
            known.setStackTrace(new Throwable().getStackTrace());
        }
        return reason instanceof RuntimeException known
                ? known
                : new IllegalStateException(what + " failed for a reason that is not a result", failed);
    }

    private static Throwable cause(Throwable wrapper) {
        return wrapper.getCause() == null ? wrapper : wrapper.getCause();
    }

    private <T> void settle(
            ApiCall<T> operation, CallResult result, Optional<Deadline> until, CompletableFuture<T> future) {
        Request request = operation.request();
        if (!(result instanceof Response response)) {
            future.completeExceptionally(CallExceptions.of(request, result));
            return;
        }
        try {
            future.complete(operation.reader().read(request, response));
        } catch (UnreadableResponseException unreadable) {
            var unused = dispatcher
                    .diagnose(response, unreadable, until)
                    .thenAccept(invalid ->
                            onCallbacks(() -> future.completeExceptionally(dispatcher.reject(request, invalid))));
        } catch (RuntimeException refused) {
            future.completeExceptionally(refused);
        }
    }

    private void onCallbacks(Runnable completion) {
        try {
            callbacks.executor().execute(completion);
        } catch (RejectedExecutionException closed) {
            completion.run(); // A future that never completes would be worse than one that completes here.
        }
    }
}
