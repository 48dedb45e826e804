package dev.pinwheel.etcd.internal.v3.once;

import static java.util.Comparator.comparing;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.v3.join.JoinRules;
import dev.pinwheel.etcd.internal.v3.join.Joiner;
import dev.pinwheel.etcd.internal.v3.join.StopReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Batches exactly-once puts into shared transactions. A {@link Joiner} chooses the batches. Thread-safe.
 *
 * <p>If etcd rejects a shared transaction, its puts are retried in batches of half the size. If the transaction is not
 * applied for any other reason, each put is retried individually.
 */
final class JoinedPuts {
    private final ExactlyOnce client;
    private final Mailbox mailbox = new Mailbox(this::onInternalError);

    // Only the mailbox's tasks use the fields below.
    private final Joiner<JoinedPut> joiner;
    private final Set<JoinedPut> unsent = new LinkedHashSet<>();
    private final Map<JoinedPut, Transaction> sent = new LinkedHashMap<>();
    private boolean isClosed;

    private record Transaction(OnceWrite write, List<JoinedPut> puts) {
        private boolean haveAllCallersLeft() {
            return puts.stream().allMatch(put -> put.stopReason().isPresent());
        }

        private boolean isNotApplied() {
            return write.settled()
                    .handle((wasApplied, unknown) -> unknown == null && !wasApplied)
                    .getNow(false);
        }
    }

    JoinedPuts(ExactlyOnce client, int bodyLimit) {
        this.joiner = new Joiner<>(JoinRules.EXACTLY_ONCE, bodyLimit);
        this.client = client;
    }

    /** Queues a put even before its lease is granted, so that later puts of the same key cannot overtake it. */
    void add(JoinedPut put, CompletableFuture<?> granted) {
        mailbox.execute(() -> {
            if (isClosed) {
                endUnsent(put, StopReason.CLIENT_CLOSED);
            } else if (!put.result().isDone()) { // Skip a put whose caller has already given up.
                unsent.add(put);
                joiner.add(put);
            }
        });
        Futures.whenDone(
                granted,
                (_, failure) -> mailbox.execute(() -> {
                    if (failure == null) {
                        joiner.markReady(put);
                    } else {
                        endUnsent(put, failures(put).notGranted(failure));
                    }
                    sendNext();
                }));
    }

    private void sendNext() {
        long now = client.calls().runtime().nanoTime();
        for (List<JoinedPut> next = joiner.next(now); !next.isEmpty(); next = joiner.next(now)) {
            List<JoinedPut> inTime = new ArrayList<>(next.size());
            for (JoinedPut put : next) {
                if (put.isLate()) {
                    endUnsent(put, StopReason.DEADLINE_PASSED);
                } else {
                    inTime.add(put);
                }
            }
            if (inTime.isEmpty()) {
                joiner.onRequestEnded(next);
            } else {
                send(inTime);
            }
        }
    }

    private void send(List<JoinedPut> puts) {
        Transaction transaction;
        try {
            transaction = new Transaction(newWrite(puts), puts);
        } catch (Throwable thrown) {
            joiner.onRequestEnded(puts);
            throw thrown;
        }
        for (JoinedPut put : puts) {
            unsent.remove(put);
            sent.put(put, transaction);
        }
        Futures.onSuccess(
                transaction.write().result(), ending -> mailbox.execute(() -> onTransactionEnded(transaction, ending)));
        transaction.write().start(CompletableFuture.completedFuture(true));
    }

    private OnceWrite newWrite(List<JoinedPut> puts) {
        JoinedPut first = puts.get(0);
        // Never run a shared transaction on a caller's thread, because interrupting that thread would cancel all its
        // puts.
        Optional<Caller> caller = puts.size() == 1 ? first.caller() : Optional.empty();
        List<CallContext> served = puts.stream().map(JoinedPut::context).toList();
        return client.newWrite(first.requestsFor(puts), served, mostUrgentDeadline(puts), caller);
    }

    /**
     * Returns the deadline that leaves the least time for writing, because each put needs the transaction's outcome
     * before its own deadline.
     */
    private static Optional<Deadline> mostUrgentDeadline(List<JoinedPut> puts) {
        return puts.stream()
                .filter(put -> put.deadline().isPresent())
                .min(comparing(
                        put -> TimeLimits.timeToWrite(put.limits().deadline().orElseThrow())))
                .flatMap(JoinedPut::deadline);
    }

    private void onTransactionEnded(Transaction transaction, DeferredResult ending) {
        List<JoinedPut> puts = transaction.puts();
        joiner.onRequestEnded(puts);
        int together = puts.size() > 1 && transaction.isNotApplied() ? retryBatchSize(puts, ending) : 0;
        for (int i = 0; i < puts.size(); i++) {
            JoinedPut put = puts.get(i);
            if (together == 0 || !sent.containsKey(put)) { // onInternalError may have ended the put already.
                joiner.remove(put);
                put.onTransactionEnded(transaction.write(), ending, i);
            } else if (put.stopReason().isPresent()) {
                joiner.remove(put);
                put.endUnsent(failures(put).recordStop(put.stopReason().get()).givenUp());
            } else {
                unsent.add(put);
                joiner.requeue(put, together);
            }
            sent.remove(put);
        }
        if (isClosed) {
            endWaiting();
        }
        sendNext();
    }

    /** Returns the maximum batch size for retrying puts whose transaction was not applied. */
    private int retryBatchSize(List<JoinedPut> puts, DeferredResult ending) {
        try {
            ending.result();
            return 1;
        } catch (EtcdException failure) {
            return failure instanceof RefusedException refused ? joiner.onRefused(puts, refused) : 1;
        }
    }

    /** Ends the wait for a put that was cancelled or has reached its deadline. Other callers keep waiting. */
    void giveUp(JoinedPut put, StopReason reason) {
        mailbox.execute(() -> {
            put.markGivenUp(reason);
            Transaction transaction = sent.get(put);
            if (transaction == null) {
                endUnsent(put, reason);
                sendNext();
                return;
            }
            Consumer<OnceFailures> endInDoubt = known -> put.endInDoubt(known.of(put, put.deadline(), reason), client);
            // After a lost response, the write may be reading its result from etcd's history, and giveUp also cancels
            // that read. Only an unbatched put can need the read, because batched puts never return previous values.
            if (transaction.puts().size() == 1) {
                transaction.write().giveUp(reason, endInDoubt);
                return;
            }
            // Stop the transaction if all its callers have given up, or if this put's deadline has passed. The
            // transaction uses the most urgent deadline of its puts, so in the second case it has also run out of time
            // for sending.
            if (reason instanceof StopReason.DeadlinePassed || transaction.haveAllCallersLeft()) {
                transaction.write().stop(reason);
            }
            transaction.write().ifUnsettled(endInDoubt);
        });
    }

    private void endUnsent(JoinedPut put, StopReason reason) {
        endUnsent(put, failures(put).recordStop(reason).stoppedInQueue());
    }

    private void endUnsent(JoinedPut put, DeferredResult ending) {
        unsent.remove(put);
        joiner.remove(put);
        if (!put.result().isDone()) {
            put.endUnsent(ending);
        }
    }

    private OnceFailures failures(JoinedPut put) {
        return new OnceFailures(put, client.guards(), client.calls().context(), put.deadline());
    }

    /**
     * Handles an exception from a mailbox task: fails the unsent puts, and completes those whose transaction has
     * finished. Running transactions continue.
     */
    private void onInternalError(Throwable cause) {
        Futures.log(cause);
        List.copyOf(unsent).forEach(put -> endUnsent(put, failures(put).notApplied(cause)));
        new LinkedHashMap<>(sent).forEach((put, transaction) -> {
            if (transaction.write().result().isDone()) {
                sent.remove(put);
                joiner.remove(put);
                put.onTransactionEnded(
                        transaction.write(),
                        transaction.write().result().join(),
                        transaction.puts().indexOf(put));
            }
        });
    }

    /** Sends no more puts. {@link ExactlyOnce#close} stops the transactions that are already running. */
    void close() {
        mailbox.execute(() -> {
            isClosed = true;
            endWaiting();
        });
    }

    private void endWaiting() {
        List.copyOf(unsent).forEach(put -> endUnsent(put, StopReason.CLIENT_CLOSED));
    }
}
