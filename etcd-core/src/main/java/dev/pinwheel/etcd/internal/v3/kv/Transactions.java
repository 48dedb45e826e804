package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Deadline;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Kv.Transacted;
import dev.pinwheel.etcd.v3.kv.Kv.Transaction;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs the work of {@code Kv.transact} until its transaction succeeds.
 *
 * @param calls all runs share their deadline
 */
record Transactions(Calls calls, KvView view) {
    <T> Transacted<T> run(Function<Transaction, T> work) {
        try (ConflictPauses pauses = new ConflictPauses(
                () -> calls.newDeadline().map(Deadline::left), view.services().turns())) {
            while (true) {
                BufferedTransaction transaction = new BufferedTransaction(
                        get -> calls.await(view.operations().get(get)));
                try {
                    T result = work.apply(transaction);
                    Optional<WatchPosition> position = write(transaction);
                    if (position.isPresent()) {
                        return new Transacted<>(result, position.get());
                    }
                } catch (RefusedException refused) {
                    if (refused.reason() != Reason.COMPACTED
                            || transaction.firstRead().isEmpty()) {
                        throw refused; // Also if the work itself has read an old revision.
                    }
                } catch (DeadlineExceededException late) {
                    throw pauses.conflicts() == 0 ? late : explained(late, pauses.conflicts());
                }
                pauses.pauseAfter(view.operations()
                        .namespace()
                        .outside(transaction.firstRead().orElseThrow()));
            }
        }
    }

    /** Returns the position after the transaction; empty if another client has changed a key that it had read. */
    private Optional<WatchPosition> write(BufferedTransaction transaction) {
        if (transaction.isReadOnly()) {
            return Optional.of(transaction.position()); // All reads belong to one revision.
        }
        TimedKeys timed = new TimedKeys(view.services().leases());
        transaction.lease(timed);
        Steps<Txn.Result> write =
                transaction.repeatable().map(view::commit).orElseGet(() -> view.commit(transaction.txn()));
        Txn.Result result = calls.await(timed.write(write, Txn.Result::succeeded));
        return result.succeeded() ? Optional.of(result.position()) : Optional.empty();
    }

    private static DeadlineExceededException explained(DeadlineExceededException late, int conflicts) {
        String text = "the transaction was repeated " + conflicts + " times, because other clients changed keys that it"
                + " had read; " + late.getMessage();
        DeadlineExceededException explained = late.outcome() == Outcome.UNKNOWN
                ? new DeadlineExceededException(text, late.wasApplied())
                : new DeadlineExceededException(text, late.outcome());
        explained.addSuppressed(late);
        return explained;
    }
}
