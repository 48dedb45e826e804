package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One call of {@code Kv.putAll}. The outcome of a failure speaks of all its puts. For one thread. */
final class PutAll {
    private final Calls calls;
    private final KvView view;
    private final Batches batches;
    private long written;

    PutAll(Calls calls, KvView view, Iterable<Put> puts) {
        this.calls = calls;
        this.view = view;
        this.batches = new Batches(puts);
    }

    void run() {
        for (List<Operation> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            write(batch, !batches.hasLeftOver());
        }
    }

    /** The puts may come from a scan, whose failure knows nothing of the batches before. */
    private List<Operation> nextBatch() {
        try {
            return batches.hasNext() ? batches.next().thenBranch() : List.of();
        } catch (EtcdException failure) {
            throw ofWholeCall(failure, false);
        }
    }

    /** Divides the batch if the servers accept less than usual. */
    private void write(List<Operation> batch, boolean isLast) {
        try {
            commit(Txn.when().then(batch.toArray(Operation[]::new)));
            written += batch.size();
        } catch (EtcdException failure) {
            if (!Refusals.is(failure, Reason.TOO_LARGE) || batch.size() == 1) {
                throw ofWholeCall(failure, isLast);
            }
            int middle = batch.size() / 2;
            write(batch.subList(0, middle), false);
            write(batch.subList(middle, batch.size()), isLast);
        } catch (IllegalStateException closed) {
            if (written == 0) {
                throw closed;
            }
            EtcdException unsent = new CallCancelledException(String.valueOf(closed.getMessage()), Outcome.NOT_APPLIED);
            unsent.addSuppressed(closed);
            throw ofWholeCall(unsent, isLast);
        }
    }

    /** The grants and the transaction have a deadline each (F11). */
    private void commit(Txn batch) {
        TimedKeys timed = new TimedKeys(view.services().leases());
        Txn leased = timed.lease(batch);
        Steps<Txn.Result> commit = timed.using(leased, view.commit(leased));
        calls.await(timed.grants());
        calls.await(commit);
    }

    private EtcdException ofWholeCall(EtcdException failure, boolean isLast) {
        boolean isFirst = written == 0;
        if (isFirst && (isLast || failure.outcome() == Outcome.NOT_APPLIED)) {
            return failure;
        }
        String message = "putAll may be written in part, outcome UNKNOWN: its first " + written
                + " puts are written, and then: " + Restatements.headline(failure);
        CompletableFuture<Boolean> wasApplied = failure.wasApplied().thenApply(isApplied -> {
            if (isApplied ? isLast : isFirst) {
                return isApplied;
            }
            throw new IllegalStateException("putAll has written some of its puts, but not all; call it again");
        });
        return Restatements.of(failure, message, wasApplied);
    }
}
