package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.v3.RestatedFailures;
import dev.pinwheel.etcd.internal.v3.kv.ConditionalWrite.Answer;
import dev.pinwheel.etcd.v3.kv.Kv.Transacted;
import dev.pinwheel.etcd.v3.kv.Kv.Transaction;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One call of {@code Kv.transact}: runs the work until its transaction succeeds. For one thread. */
final class Transactions {
    private final Calls calls;
    private final KvView view;

    /** The commits that have an unanswered copy, whose conditions may hold again. */
    private final List<UnansweredCommit> open = new ArrayList<>();

    /** The last failure of the transaction's own requests, unlike those of other calls that the work makes. */
    private @Nullable EtcdException ownFailure;

    /** All runs share the deadline of {@code calls}. */
    Transactions(Calls calls, KvView view) {
        this.calls = calls;
        this.view = view;
    }

    <T> Transacted<T> run(Function<Transaction, T> work) {
        try (ConflictPauses pauses = new ConflictPauses(
                () -> calls.newDeadline().map(Deadline::left), view.services().turns())) {
            while (true) {
                BufferedTransaction transaction = new BufferedTransaction(
                        get -> ofWholeCall(() -> calls.await(view.operations().get(get))));
                try {
                    T result = work.apply(transaction);
                    Optional<WatchPosition> position = ofWholeCall(() -> write(transaction));
                    if (position.isPresent()) {
                        return new Transacted<>(result, position.get());
                    }
                } catch (RefusedException refused) {
                    if (refused.reason() != Reason.COMPACTED
                            || !refused.equals(ownFailure)
                            || transaction.firstRead().isEmpty()) {
                        throw refused; // Also if the work has read an old revision by other means.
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

    /** While a commit of an earlier run can still be applied, no failure proves that nothing is written. */
    private <T> T ofWholeCall(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (EtcdException failure) {
            String message = "the transaction may still be applied, outcome UNKNOWN: an attempt of an earlier run was"
                    + " not answered, and then: " + RestatedFailures.headline(failure);
            boolean isOfWholeCall = open.isEmpty() || failure.outcome() == Outcome.UNKNOWN;
            ownFailure = isOfWholeCall ? failure : RestatedFailures.of(failure, message, Outcome.UNKNOWN);
            throw ownFailure;
        }
    }

    /** Returns the position after the transaction; empty if another client has changed a key that it had read. */
    private Optional<WatchPosition> write(BufferedTransaction transaction) {
        // If this run has seen what a late copy wrote, it would do the work a second time.
        long seen = transaction.position().revision();
        open.forEach(earlier -> earlier.proveNotWritten(calls, view.operations(), seen));
        if (transaction.isReadOnly()) {
            return Optional.of(transaction.position()); // All reads belong to one revision.
        }
        Txn.Result result = view.isOnce() || transaction.repeatable().isEmpty()
                ? calls.await(view.commit(transaction.txn()))
                : commitRepeatably(transaction);
        long revision = result.header().revision();
        open.forEach(copy -> copy.proveNotCreated(calls, view.operations(), revision - 1));
        return result.succeeded() ? Optional.of(result.position()) : Optional.empty();
    }

    private Txn.Result commitRepeatably(BufferedTransaction transaction) {
        TimedKeys timed = new TimedKeys(view.services());
        transaction.lease(timed);
        ConditionalWrite write = transaction.repeatable().orElseThrow();
        Predicate<Answer> isOpen = answer -> answer.isRepeated() && transaction.hasReadMissingKey();
        Answer answer = calls.await(timed.afterGrants(timed.using(
                write.steps(view.operations()), isOpen.or(last -> last.result().succeeded()))));
        if (isOpen.test(answer)) {
            open.add(new UnansweredCommit(write, transaction.position().revision()));
        }
        return answer.result();
    }

    private static EtcdException explained(DeadlineExceededException late, int conflicts) {
        String text = "the transaction was repeated " + conflicts + " times, because other clients changed keys that it"
                + " had read; " + late.getMessage();
        return late.outcome() == Outcome.UNKNOWN
                ? RestatedFailures.of(late, text, late.wasApplied())
                : RestatedFailures.of(late, text, late.outcome());
    }
}
