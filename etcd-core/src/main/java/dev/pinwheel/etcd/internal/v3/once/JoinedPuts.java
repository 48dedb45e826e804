package dev.pinwheel.etcd.internal.v3.once;

import static java.util.Comparator.comparing;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.engine.Caller;
import dev.pinwheel.etcd.internal.engine.Deadline;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.ObservedCall;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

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
    private final SerialExecutor steps = new SerialExecutor(Runnable::run);

    // Only the steps use the fields below.
    private final Set<JoinedPut> waiting = new LinkedHashSet<>();
    private final Queue<JoinedPut> toSendAlone = new ArrayDeque<>();
    private final Map<JoinedPut, Transaction> sent = new HashMap<>();
    private final Set<Bytes> busyKeys = new HashSet<>(); // Of the puts that are sent, or have to be sent again.
    private int underWay;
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

    void add(JoinedPut put) {
        steps.execute(() -> {
            if (isClosed) {
                put.endUnsent(failures(put, CLOSED));
            } else if (!put.result().isDone()) { // Otherwise, its caller has given up already.
                waiting.add(put);
                sendNext();
            }
        });
    }

    private void sendNext() {
        while (underWay < MOST_TRANSACTIONS) {
            JoinedPut alone = toSendAlone.poll();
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
        underWay++;
        for (JoinedPut put : puts) {
            waiting.remove(put);
            busyKeys.add(put.key());
            sent.put(put, transaction);
        }
        Futures.onSuccess(write.result(), ending -> steps.execute(() -> ended(transaction, ending)));
        write.start();
    }

    /** A transaction has to be settled in time for the first of its callers. */
    private static Optional<Deadline> firstDeadline(List<JoinedPut> puts) {
        return puts.stream().flatMap(put -> put.limits().deadline().stream()).min(comparing(TimeLimits::timeToWrite));
    }

    private void ended(Transaction transaction, Ending ending) {
        underWay--;
        List<JoinedPut> puts = transaction.puts();
        boolean isSentAgain = puts.size() > 1 && transaction.isNotApplied();
        for (int i = 0; i < puts.size(); i++) {
            JoinedPut put = puts.get(i);
            sent.remove(put);
            if (isSentAgain && !put.result().isDone()) {
                toSendAlone.add(put);
            } else {
                busyKeys.remove(put.key());
                put.ended(transaction.write(), ending, i);
            }
        }
        if (isClosed) {
            endWaiting();
        }
        sendNext();
    }

    /** The caller of a put does not wait any longer. The others of its transaction do. */
    void giveUp(JoinedPut put, String why) {
        steps.execute(() -> {
            Transaction transaction = sent.get(put);
            if (transaction == null) {
                endUnsent(put, why);
                sendNext();
                return;
            }
            if (transaction.puts().size() == 1 || why.isEmpty()) {
                transaction.write().stop(why); // After a deadline, it is time to settle the transaction in any case.
            }
            transaction.write().ifOpen(known -> put.endOpen(known.of(put, put.deadline(), why), client));
        });
    }

    private void endUnsent(JoinedPut put, String why) {
        waiting.remove(put);
        if (toSendAlone.remove(put)) {
            busyKeys.remove(put.key());
        }
        if (!put.result().isDone()) {
            put.endUnsent(failures(put, why));
        }
    }

    private OnceFailures failures(JoinedPut put, String why) {
        return new OnceFailures(put, client.guards(), put.deadline()).cancelled(why);
    }

    /** Sends no more puts. The client settles the transactions that are under way. */
    void close() {
        steps.execute(() -> {
            isClosed = true;
            endWaiting();
        });
    }

    private void endWaiting() {
        List<JoinedPut> all = new ArrayList<>(waiting);
        all.addAll(toSendAlone);
        all.forEach(put -> endUnsent(put, CLOSED));
    }
}
