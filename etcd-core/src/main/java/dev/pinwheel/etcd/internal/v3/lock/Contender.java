package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.v3.WorkFailures;

/**
 * Decides what a contender for a lock or a leadership does next. Immutable, without I/O or clock.
 *
 * <p>If it loses its lease or its key while it waits, it enters again, at the end of the queue. When its time is up, it
 * finishes the try that it has begun, but waits no longer.
 *
 * @param entered the revision at which it has entered the queue; 0 while it is not known to be in it
 * @param mayHaveKey whether etcd may have written a key of this contender
 */
record Contender(Task task, long entered, boolean isTimeUp, boolean mayHaveKey) {

    /** What a contender does. */
    sealed interface Task {}

    /** Reads whether others hold the lock. To enter the queue and leave it again would take three writes. */
    record Peek() implements Task {}

    /** Gives up its place, if it has one, and takes a lease. */
    record Grant() implements Task {}

    /** Writes its key. */
    record Enter() implements Task {}

    /** Looks for a contender before it. */
    record Look() implements Task {}

    /** Waits until that one has left. */
    record Wait(QueuePlace.Behind place) implements Task {}

    /** Waits for a while after a failure, and then repeats a task. */
    record Pause(Throwable failure, Task then) implements Task {}

    /** Ends as the holder. */
    record Hold() implements Task {}

    /** Leaves the queue, because others have held the lock all the time. */
    record GiveUp() implements Task {}

    /** Leaves the queue, and fails. */
    record Fail(Throwable failure) implements Task {}

    /** Returns a contender that waits for others, until its time is up. */
    static Contender waiting() {
        return new Contender(new Grant(), 0, false, false);
    }

    /** Returns a contender that tries once. */
    static Contender once() {
        return new Contender(new Peek(), 0, true, false);
    }

    boolean hasEnded() {
        return task instanceof Hold || task instanceof GiveUp || task instanceof Fail;
    }

    Contender peeked(boolean isTaken) {
        return then(isTaken ? new GiveUp() : new Grant());
    }

    Contender granted() {
        return then(new Enter());
    }

    /** A response has shown where the contender stands. */
    Contender arrived(QueuePlace place, LockQueue queue) {
        Contender inQueue = new Contender(task, entered, isTimeUp, true);
        if (place instanceof QueuePlace.First first) {
            return new Contender(new Hold(), first.entered(), isTimeUp, true);
        } else if (place instanceof QueuePlace.Waiting waiting) {
            return new Contender(new Look(), waiting.entered(), isTimeUp, true);
        } else if (place instanceof QueuePlace.Behind behind) {
            return new Contender(isTimeUp ? new GiveUp() : new Wait(behind), behind.entered(), isTimeUp, true);
        } else if (place instanceof QueuePlace.Blocked blocked) {
            return inQueue.then(new Fail(queue.blockedBy(blocked.foreign())));
        }
        return inQueue.lostPlace(queue);
    }

    /** Its lease has ended, or its key was deleted. */
    Contender lostPlace(LockQueue queue) {
        Task next = isTimeUp
                ? new Fail(new DeadlineExceededException(
                        "the time to acquire the " + queue + " is up, and the contender has lost its lease or its key",
                        Outcome.NOT_APPLIED))
                : new Grant();
        return new Contender(next, 0, isTimeUp, mayHaveKey || task instanceof Enter);
    }

    /** Its lease has ended while it was idle. That is no reason to give up the try, even if the time is up. */
    Contender gotEndedLease() {
        return new Contender(new Grant(), 0, isTimeUp, true);
    }

    /** Its wait or its pause is over. */
    Contender woken() {
        return then(task instanceof Pause pause ? pause.then() : new Look());
    }

    /**
     * The task has failed.
     *
     * @param isRetryable whether a repetition can succeed, as after an outage
     */
    Contender failed(Throwable failure, boolean isRetryable) {
        boolean isInDoubt = task instanceof Enter && WorkFailures.mayBeApplied(failure);
        Task next = isRetryable && !isTimeUp ? new Pause(failure, task) : new Fail(failure);
        return new Contender(next, entered, isTimeUp, mayHaveKey || isInDoubt);
    }

    Contender timeUp() {
        Contender late = new Contender(task, entered, true, mayHaveKey);
        if (task instanceof Pause pause) {
            return late.then(new Fail(pause.failure()));
        }
        return task instanceof Wait ? late.then(new GiveUp()) : late;
    }

    /** Returns whether etcd may have a key of the contender, unless it confirms the end of the lease. */
    Outcome outcome() {
        return mayHaveKey || task instanceof Enter ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
    }

    private Contender then(Task next) {
        return new Contender(next, entered, isTimeUp, mayHaveKey);
    }
}
