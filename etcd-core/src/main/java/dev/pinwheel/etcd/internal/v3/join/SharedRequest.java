package dev.pinwheel.etcd.internal.v3.join;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Unbatchable;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * The transaction that several calls share. It runs on the engine's threads, and uses the latest deadline of these
 * calls. Each attempt omits the puts whose own deadline has passed.
 */
final class SharedRequest {
    private static final long SAME_DEADLINE = Duration.ofMillis(10).toNanos();

    /**
     * The largest response for gets that are batched by default. It bounds the memory if large values follow small
     * ones. A cut-off wastes the megabytes that etcd has already written, and they make a slow connection look dead, so
     * the limit is far above what {@link BatchSize} aims for.
     */
    private static final int MAX_RESPONSE_BYTES = 16 * (int) BatchSize.MAX_BYTES;

    /**
     * The response.
     *
     * @param calls the calls that were sent
     * @param results one for each call, in their order
     * @param bytes the size of the response, divided by the number of its operations
     */
    record Results(List<JoinedCall<?>> calls, List<OperationResult> results, long bytes) {}

    final List<JoinedCall<?>> calls;
    private final Optional<Deadline> deadline;
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    private volatile boolean hasAttempted;
    private int left; // How many callers have given up. Guarded by the lock of JoinedCalls.

    /**
     * Creates a request for {@code calls}. Either all of them or none have a deadline, because {@link KvJoins} only
     * joins calls with similar timeouts.
     */
    SharedRequest(List<JoinedCall<?>> calls) {
        Optional<Deadline> last = calls.get(0).context.deadline();
        for (JoinedCall<?> call : calls) {
            Optional<Deadline> own = call.context.deadline();
            last = own.isPresent() && own.get().endsAt() - last.orElseThrow().endsAt() > 0 ? own : last;
        }
        this.calls = calls;
        this.deadline = last;
    }

    /**
     * Builds the transaction. Identical gets are deduplicated, so a hot key's value appears in the response only once.
     *
     * @throws dev.pinwheel.etcd.LockLostException if a lock that the puts require is known to be lost
     */
    ApiCall<Results> transaction() {
        ApiCall<Results> transaction = transactionOf(calls);
        return check().isEmpty()
                ? transaction
                : GrpcCalls.upTo(MAX_RESPONSE_BYTES, transaction).map(read -> read.orElseThrow(Unbatchable::new));
    }

    /** Returns the check that the calls depend on, if they are gets that are batched by default. */
    Optional<BatchingCheck> check() {
        return calls.get(0).work.check();
    }

    private static ApiCall<Results> transactionOf(List<JoinedCall<?>> calls) {
        JoinedCall<?> first = calls.get(0);
        List<Operation> operations = new ArrayList<>(calls.size());
        Map<Operation, Integer> gets = new HashMap<>();
        int[] places = new int[calls.size()];
        long largest = 0;
        for (int i = 0; i < places.length; i++) {
            largest = Math.max(largest, calls.get(i).size);
            Operation operation = calls.get(i).work.operation();
            Integer earlier = first.isWrite() ? null : gets.putIfAbsent(operation, operations.size());
            places[i] = earlier == null ? operations.size() : earlier;
            if (earlier == null) {
                operations.add(operation);
            }
        }
        String subject = "a transaction of " + calls.size() + (first.isWrite() ? " joined puts" : " joined gets");
        boolean isByDefault = first.work.check().isPresent();
        var txn = first.work.view().together(operations, new Request.Shared(subject, largest, isByDefault));
        return new ApiCall<>(txn.request(), (request, response) -> {
            List<OperationResult> read = txn.reader().read(request, response).results();
            List<OperationResult> results = new ArrayList<>(places.length);
            for (int place : places) {
                results.add(read.get(place));
            }
            return new Results(calls, results, response.body().length / read.size());
        });
    }

    CompletableFuture<Results> start(ApiCall<Results> transaction) {
        List<ObservedCall> observed = new ArrayList<>();
        calls.forEach(one -> one.context.observed().forEach(observed::add));
        AtomicReference<ApiCall<Results>> sent = new AtomicReference<>(transaction);
        ApiCall<Results> call = new ApiCall<>(
                transaction.request(),
                (request, response) -> requireNonNull(sent.get()).reader().read(request, response));
        UnaryOperator<Request> beforeAttempt = request -> {
            if (check().isPresent() && check().get().hasClusterChanged()) {
                throw new Unbatchable();
            }
            hasAttempted = true; // Must be set before the deadlines are checked; see isNeverSent.
            Optional<ApiCall<Results>> smaller = withoutLatePuts();
            smaller.ifPresent(sent::set);
            return smaller.map(ApiCall::request).orElse(request);
        };
        Calls shared = new Calls(calls.get(0).context, () -> deadline, false);
        // Joined calls skip waitForReady: a caller cannot withdraw its put from a transaction. Other batches keep it,
        // so that they end as soon as a single get would start to wait.
        CompletableFuture<Results> response = (check().isPresent() ? shared : shared.withoutWaiting())
                .withDirectExecutor()
                .observedAs(observed)
                .start(context -> call.start(context, beforeAttempt));
        Futures.onSuccess(abandoned, _ -> response.cancel(true));
        return response;
    }

    /**
     * Rebuilds the transaction without the puts whose deadline has passed. Returns empty if no put has expired, or if
     * all have, in which case the request itself has expired. The dropped puts cannot have been applied by an earlier
     * attempt, because a plain write is never retried once it is in doubt.
     */
    private Optional<ApiCall<Results>> withoutLatePuts() {
        if (!calls.get(0).isWrite()) {
            return Optional.empty();
        }
        List<JoinedCall<?>> inTime =
                calls.stream().filter(call -> !call.isLate()).toList();
        return inTime.isEmpty() || inTime.size() == calls.size()
                ? Optional.empty()
                : Optional.of(transactionOf(inTime));
    }

    /** Returns whether the call is a put that has missed its deadline before the first attempt. */
    boolean isNeverSent(JoinedCall<?> call) {
        return call.isWrite() && call.isLate() && !hasAttempted;
    }

    /**
     * Returns whether the request times out at about the call's deadline. The call then waits for the request's
     * failure, which has a more helpful message.
     */
    boolean endsWith(JoinedCall<?> call) {
        return deadline.orElseThrow().endsAt()
                        - call.context.deadline().orElseThrow().endsAt()
                < SAME_DEADLINE;
    }

    /** Counts a caller that has given up. Returns whether all callers have. */
    boolean leave() {
        return ++left == calls.size();
    }

    /** Returns whether the request was cancelled, because all its callers have given up. */
    boolean isAbandoned() {
        return abandoned.isDone();
    }

    void cancel() {
        abandoned.complete(true);
    }
}
