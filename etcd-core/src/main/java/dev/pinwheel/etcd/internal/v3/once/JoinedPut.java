package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.join.Joinable;
import dev.pinwheel.etcd.internal.v3.join.StopReason;
import dev.pinwheel.etcd.internal.v3.kv.Guard;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A put that may share a transaction with others. */
final class JoinedPut extends Joinable implements PendingWrite {

    /** Puts can share a transaction only if their scopes are equal. */
    private record Scope(Namespace namespace, List<Guard> locks) {}

    private final JoinedPuts queue;
    private final OnceRequests requests;
    private final Put put;
    private final CallContext context;
    private final TimeLimits limits;
    private final CompletableFuture<DeferredResult> result = new CompletableFuture<>();
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    // Only the mailbox of JoinedPuts uses the field below.
    private Optional<StopReason> stopReason = Optional.empty();

    JoinedPut(JoinedPuts queue, OnceRequests requests, Put put, CallContext context) {
        this(queue, requests, put, context, requests.view().namespace().outside(put.keyBytes()));
    }

    private JoinedPut(JoinedPuts queue, OnceRequests requests, Put put, CallContext context, Bytes key) {
        super(
                put.returnsPrevious() // Never joined: previous values could make the response too large.
                        ? new Object()
                        : new Scope(requests.view().namespace(), requests.view().locks()),
                Optional.of(key),
                (long) key.length() + put.valueBytes().length());
        this.queue = queue;
        this.requests = requests;
        this.put = put;
        this.context = context;
        this.limits = TimeLimits.of(context.deadline());
    }

    @Override
    public void start(CompletableFuture<?> granted) {
        queue.add(this, granted);
    }

    @Override
    public void giveUp(StopReason reason) {
        queue.giveUp(this, reason);
    }

    @Override
    public CompletableFuture<DeferredResult> result() {
        return result;
    }

    @Override
    public CompletableFuture<Boolean> settled() {
        return settled;
    }

    /** Returns whether there is no time left to send the put. */
    boolean isLate() {
        return limits.isSendTimeOver();
    }

    Optional<StopReason> stopReason() {
        return stopReason;
    }

    void markGivenUp(StopReason reason) {
        stopReason = stopReason.or(() -> Optional.of(reason));
    }

    Optional<Deadline> deadline() {
        return context.deadline();
    }

    Optional<Caller> caller() {
        return context.caller();
    }

    CallContext context() {
        return context;
    }

    TimeLimits limits() {
        return limits;
    }

    /** Returns the requests that write all puts of {@code group}, which includes this put, in one transaction. */
    OnceRequests requestsFor(List<JoinedPut> group) {
        return group.size() == 1
                ? requests
                : requests.with(
                        Txn.when().then(group.stream().map(member -> member.put).toArray(Put[]::new)));
    }

    /** Completes the put with the result at {@code index} of its transaction, or with the transaction's failure. */
    void onTransactionEnded(OnceWrite transaction, DeferredResult ending, int index) {
        Futures.forward(transaction.settled(), settled);
        result.complete(() -> {
            Txn.Result all = ending.result();
            return new Txn.Result(
                    all.header(), all.succeeded(), List.of(all.results().get(index)));
        });
    }

    /** Fails a put that was not applied and will not be sent again. */
    void endUnsent(DeferredResult why) {
        settled.complete(false);
        result.complete(why);
    }

    /**
     * Fails the put with the outcome {@code UNKNOWN}, and delays later writes until the client has found out whether
     * the put was applied.
     */
    void endInDoubt(OnceFailures failures, ExactlyOnce client) {
        client.order().onGivenUp(this);
        result.complete(failures.unsettled(settled, client.calls()));
    }

    /** Describes the put in exception messages. */
    @Override
    public String toString() {
        return put.toString();
    }
}
