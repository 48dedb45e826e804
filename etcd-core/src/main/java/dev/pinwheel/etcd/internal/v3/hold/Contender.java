package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.QueueRules.Held;
import dev.pinwheel.etcd.provider.QueueRules.Send;
import dev.pinwheel.etcd.provider.QueueRules.Step;
import dev.pinwheel.etcd.provider.QueueRules.Wait;

/**
 * Decides what a contender in a queue does next, between the steps of the rules. Immutable, without I/O or clock.
 *
 * <p>If it loses its lease or its key while it waits, it enters again, at the end of the queue. When its time is up, it
 * finishes the try that it has begun, but waits no longer.
 *
 * @param mayHaveKey whether etcd may have written a key of this contender
 */
record Contender(Task task, boolean isTimeUp, boolean mayHaveKey) {

    /** What a contender does. */
    sealed interface Task {}

    /** Reads whether others hold the lock. To enter the queue and leave it again would take three writes. */
    record Peek() implements Task {}

    /** Gives up its place, if it has one, and takes a lease. */
    record Grant() implements Task {}

    /** Writes its key. */
    record Enter() implements Task {}

    /** Sends a later request of the rules. */
    record Request(Send send) implements Task {}

    /** Waits until a contender before it has left. */
    record Sleep(Wait step) implements Task {}

    /** Waits for a while after a failure, and then repeats a task. */
    record Pause(Throwable failure, Task then) implements Task {}

    /** Ends as the holder. */
    record Win(Held held) implements Task {}

    /** Leaves the queue, because others have held the lock all the time. */
    record GiveUp() implements Task {}

    /** Leaves the queue, and fails. */
    record Fail(Throwable failure) implements Task {}

    /** Returns a contender that waits for others, until its time is up. */
    static Contender waiting() {
        return new Contender(new Grant(), false, false);
    }

    /** Returns a contender that tries once. */
    static Contender once() {
        return new Contender(new Peek(), true, false);
    }

    boolean hasEnded() {
        return task instanceof Win || task instanceof GiveUp || task instanceof Fail;
    }

    Contender peeked(boolean isTaken) {
        return then(isTaken ? new GiveUp() : new Grant());
    }

    Contender granted() {
        return then(new Enter());
    }

    /** The rules have read a response, and named the next step. */
    Contender arrived(Step step, QueueRules rules) {
        Contender inQueue = new Contender(task, isTimeUp, true);
        if (step instanceof Held held) {
            return inQueue.then(new Win(held));
        } else if (step instanceof Send send) {
            return inQueue.then(new Request(send));
        } else if (step instanceof Wait wait) {
            return inQueue.then(isTimeUp ? new GiveUp() : new Sleep(wait));
        }
        return inQueue.lostPlace(rules);
    }

    /** The rules have found that the queue can never move. */
    Contender blocked(RefusedException refusal) {
        return new Contender(new Fail(refusal), isTimeUp, true);
    }

    /** Its lease has ended, or its key was deleted or overwritten. */
    Contender lostPlace(QueueRules rules) {
        Task next = isTimeUp
                ? new Fail(new DeadlineExceededException(
                        "the time to acquire the " + rules + " is up, and the contender has lost its lease or its key",
                        Outcome.NOT_APPLIED))
                : new Grant();
        return new Contender(next, isTimeUp, mayHaveKey || task instanceof Enter);
    }

    /** Its lease has ended while it was idle. That is no reason to give up the try, even if the time is up. */
    Contender gotEndedLease() {
        return new Contender(new Grant(), isTimeUp, true);
    }

    /** Its wait or its pause is over. */
    Contender woken() {
        return then(task instanceof Sleep sleep ? new Request(sleep.step().look()) : ((Pause) task).then());
    }

    /**
     * The task has failed.
     *
     * @param isRetryable whether a repetition can succeed, as after an outage
     */
    Contender failed(Throwable failure, boolean isRetryable, QueueRules rules) {
        boolean isInDoubt = task instanceof Enter && WorkFailures.mayBeApplied(failure);
        Task again = task instanceof Enter && !rules.isEntryRepeatable() ? new Grant() : task;
        Task next = isRetryable && !isTimeUp ? new Pause(failure, again) : new Fail(failure);
        return new Contender(next, isTimeUp, mayHaveKey || isInDoubt);
    }

    Contender timeUp() {
        Contender late = new Contender(task, true, mayHaveKey);
        if (task instanceof Pause pause) {
            return late.then(new Fail(pause.failure()));
        }
        return task instanceof Sleep ? late.then(new GiveUp()) : late;
    }

    /** Returns whether etcd may have a key of the contender, unless it confirms the end of the lease. */
    Outcome outcome() {
        return mayHaveKey || task instanceof Enter ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
    }

    private Contender then(Task next) {
        return new Contender(next, isTimeUp, mayHaveKey);
    }
}
