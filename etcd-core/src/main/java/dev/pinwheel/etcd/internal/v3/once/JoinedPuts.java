package dev.pinwheel.etcd.internal.v3.once;

import static java.util.Comparator.comparing;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Sends puts in shared transactions. While three of them are under way, further puts wait. Then the next transaction
 * has as many as fit. Thread-safe.
 *
 * <p>If such a transaction is not applied, for example because etcd refuses one of its puts, each put is sent by
 * itself.
 */
final class JoinedPuts {
    static final String CLOSED = "the client was closed";
    private static final int MOST_TRANSACTIONS = 3;

    private final ExactlyOnce client;
    private final Mailbox steps = new Mailbox(this::broken);

    // Only the steps use the fields below.
    private final Set<JoinedPut> waiting = new LinkedHashSet<>();
    private final Queue<JoinedPut> toSendAlone = new ArrayDeque<>();
    private final Map<JoinedPut, Transaction> sent = new LinkedHashMap<>();
    private final Set<Bytes> busyKeys = new LinkedHashSet<>(); // Of the puts that are sent, or have to be sent again.
    private final Set<OnceWrite> underWay = new LinkedHashSet<>(); // Except those of puts that are never joined.
    private boolean isClosed;

    private record Transaction(OnceWrite write, List<JoinedPut> puts) {
        private boolean isNotApplied() {
            return write.settled()
                    .handle((wasApplied, unknown) -> unknown == null && !wasApplied)
                    .getNow(false);
        }
    }

    JoinedPuts(ExactlyOnce client) {
        this.client = client;
    }

    /** Gives a put its place at once, so that later puts of its key also wait while its lease is being granted. */
    void add(JoinedPut put, CompletableFuture<?> granted) {
        steps.execute(() -> {
            if (isClosed) {
                endUnsent(put, CLOSED);
            } else if (!put.result().isDone()) { // Otherwise, its caller has given up already.
                waiting.add(put);
            }
        });
        Futures.whenDone(
                granted,
                (done, failure) -> steps.execute(() -> {
                    if (failure == null) {
                        put.markReady();
                    } else {
                        endUnsent(put, failures(put).notGranted(failure));
                    }
                    sendNextAfter(put);
                }));
    }

    /** A put whose key is busy changes nothing. A search of the queue for each of them would take quadratic time. */
    private void sendNextAfter(JoinedPut changed) {
        if (!busyKeys.contains(changed.key())) {
            sendNext();
        }
    }

    private void sendNext() {
        while (underWay.size() < MOST_TRANSACTIONS) {
            while (!waiting.isEmpty() && waiting.iterator().next().isLate()) { // Or each search would pass it again.
                endUnsent(waiting.iterator().next(), "");
            }
            JoinedPut alone = toSendAlone.peek();
            List<JoinedPut> puts = alone == null ? PutSelection.next(waiting, busyKeys) : List.of(alone);
            if (puts.isEmpty()) {
                return;
            }
            send(puts);
        }
    }

    private void send(List<JoinedPut> puts) {
        JoinedPut first = puts.get(0);
        Optional<Caller> caller = puts.size() == 1 ? first.caller() : Optional.empty(); // Its interrupt would hit all.
        List<ObservedCall> observed = new ArrayList<>();
        puts.forEach(put -> observed.addAll(put.observed()));
        OnceWrite write = client.newWrite(first.requestsFor(puts), firstDeadline(puts), caller, observed);
        Transaction transaction = new Transaction(write, puts);
        if (!first.isAlone()) {
            underWay.add(write);
        }
        toSendAlone.remove(first);
        for (JoinedPut put : puts) {
            waiting.remove(put);
            busyKeys.add(put.key());
            sent.put(put, transaction);
        }
        Futures.onSuccess(write.result(), ending -> steps.execute(() -> ended(transaction, ending)));
        write.start(CompletableFuture.completedFuture(true));
    }

    /** A transaction has to be settled in time for the first of its callers. */
    private static Optional<Deadline> firstDeadline(List<JoinedPut> puts) {
        return puts.stream().flatMap(put -> put.limits().deadline().stream()).min(comparing(TimeLimits::timeToWrite));
    }

    private void ended(Transaction transaction, Ending ending) {
        underWay.remove(transaction.write());
        List<JoinedPut> puts = transaction.puts();
        boolean isSentAgain = puts.size() > 1 && transaction.isNotApplied();
        for (int i = 0; i < puts.size(); i++) {
            JoinedPut put = puts.get(i);
            if (!isSentAgain) {
                busyKeys.remove(put.key());
                put.ended(transaction.write(), ending, i);
            } else if (put.whyGivenUp().isPresent()) {
                busyKeys.remove(put.key());
                put.endUnsent(failures(put).cancelled(put.whyGivenUp().get()).givenUp(true));
            } else {
                toSendAlone.add(put);
            }
            sent.remove(put);
        }
        if (isClosed) {
            endWaiting();
        }
        sendNext();
    }

    /** The caller of a put does not wait any longer. The others of its transaction do. */
    void giveUp(JoinedPut put, String why) {
        steps.execute(() -> {
            put.markGivenUp(why);
            Transaction transaction = sent.get(put);
            if (transaction == null) {
                endUnsent(put, why);
                sendNextAfter(put);
                return;
            }
            if (transaction.puts().size() == 1 || why.isEmpty()) {
                transaction.write().stop(why); // After a deadline, it is time to settle the transaction in any case.
            }
            transaction.write().ifOpen(known -> put.endOpen(known.of(put, put.deadline(), why), client));
        });
    }

    private void endUnsent(JoinedPut put, String why) {
        endUnsent(put, failures(put).cancelled(why).givenUp(false));
    }

    private void endUnsent(JoinedPut put, Ending why) {
        waiting.remove(put);
        if (toSendAlone.remove(put)) {
            busyKeys.remove(put.key());
        }
        if (!put.result().isDone()) {
            put.endUnsent(why);
        }
    }

    private OnceFailures failures(JoinedPut put) {
        return new OnceFailures(put, client.guards(), put.deadline());
    }

    /** A step has thrown. Ends the puts that wait for a further step. The transactions that are under way go on. */
    private void broken(Throwable cause) {
        Futures.log(cause);
        unsent().forEach(put -> endUnsent(put, failures(put).notApplied(cause)));
        new LinkedHashMap<>(sent).forEach((put, transaction) -> {
            if (transaction.write().result().isDone()) {
                put.ended(
                        transaction.write(),
                        transaction.write().result().join(),
                        transaction.puts().indexOf(put));
            }
        });
    }

    /** Sends no more puts. The client settles the transactions that are under way. */
    void close() {
        steps.execute(() -> {
            isClosed = true;
            endWaiting();
        });
    }

    private void endWaiting() {
        unsent().forEach(put -> endUnsent(put, CLOSED));
    }

    private List<JoinedPut> unsent() {
        return Stream.concat(waiting.stream(), toSendAlone.stream()).toList();
    }
}
