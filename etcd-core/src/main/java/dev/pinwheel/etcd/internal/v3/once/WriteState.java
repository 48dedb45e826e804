package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Changed;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.FirstChange;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Found;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Plain;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Applied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Cause;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.NotApplied;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Request;
import dev.pinwheel.etcd.internal.v3.once.WriteTask.Unknown;

/**
 * The state machine of an exactly-once write: what is known so far, and what to do next. It is immutable and uses no
 * I/O or clock, so {@code ModelCheckTest} can explore its transitions.
 *
 * @param guardRevision the guard's last known mod revision; 0 if there is no usable guard
 * @param isInDoubt whether an attempt may have been applied, or may still be, typically because it received no response
 * @param cause the reason to report if the write turns out not to have been applied
 */
record WriteState(WriteTask task, long guardRevision, boolean isInDoubt, Cause cause) {

    /** Returns the first state of a write. If {@code guardRevision} is 0, the write first has to create a guard. */
    static WriteState begin(long guardRevision) {
        return new WriteState(
                guardRevision == 0 ? Request.MAKE_GUARD : Request.WRITE, guardRevision, false, Cause.NONE);
    }

    /**
     * Returns the first state of a write that has to reset its guard, because the guard's previous write was rejected
     * or not sent.
     */
    static WriteState beginAfterRefusal(long guardRevision) {
        return new WriteState(Request.RESET_GUARD, guardRevision, false, Cause.NONE);
    }

    /** Returns the next state, given what was learned from the request for the current {@link #task}. */
    WriteState after(GuardObservation observation) {
        return switch (observation) {
            case Changed changed -> changed(changed);
            case Found found -> found(found);
            case FirstChange(long revision, GuardMark mark) ->
                mark == GuardMark.MADE ? end(new Unknown(), 0) : settled(revision, mark, 0);
            case Plain.REFUSED -> refused();
            case Plain.OUT_OF_SPACE -> outOfSpace();
            case Plain.UNANSWERED -> new WriteState(task, guardRevision, isInDoubt || task == Request.WRITE, cause);
            case Plain.RESTORED -> notApplied(0);
            case Plain.COPIED -> isInDoubt ? end(new Unknown(), 0) : notApplied(0);
            case Plain.COMPACTED -> end(new Unknown(), 0);
        };
    }

    /** Returns the state after the caller has stopped waiting. */
    WriteState givenUp() {
        if (cause != Cause.NONE || !(task instanceof Request)) {
            return this;
        } else if (task == Request.READ_HISTORY) {
            return new WriteState(task, guardRevision, isInDoubt, Cause.GIVEN_UP);
        }
        return fenceOrEnd(Cause.GIVEN_UP);
    }

    private WriteState changed(Changed changed) {
        if (task == Request.MAKE_GUARD || task == Request.RESET_GUARD) {
            return begin(changed.revision());
        }
        long next = changed.mark() == GuardMark.MISSING ? 0 : changed.revision();
        return settled(changed.revision(), changed.mark(), next);
    }

    private WriteState found(Found found) {
        long revision = found.revision();
        if (task == Request.MAKE_GUARD && found.mark() == GuardMark.MADE) {
            return begin(revision); // An earlier copy of this request has made the guard.
        } else if (revision > guardRevision && found.mark() != GuardMark.MADE) {
            // Even a first attempt can find that its own write has already changed the guard, because a proxy may have
            // sent the request twice.
            return task == Request.RESET_GUARD ? begin(revision) : settled(revision, found.mark(), revision);
        } else if (revision == guardRevision && task == Request.READ_HISTORY) {
            return new WriteState(Request.FENCE, guardRevision, true, cause); // A restore has brought the guard back.
        } else if (revision == guardRevision) {
            return task == Request.WRITE ? fenceOrEnd(Cause.CONDITIONS) : this;
        }
        // The guard is lost: somebody has deleted it, or the cluster was restored from a backup.
        if (!isInDoubt || found.storeRevision() < guardRevision) {
            return notApplied(0);
        }
        return new WriteState(Request.READ_HISTORY, guardRevision, true, cause);
    }

    private WriteState refused() {
        return switch ((Request) task) {
            case MAKE_GUARD, RESET_GUARD, WRITE -> fenceOrEnd(Cause.REFUSED);
            case FENCE -> new WriteState(Request.DELETE_GUARD, guardRevision, isInDoubt, cause);
            case DELETE_GUARD -> new WriteState(Request.FENCE, guardRevision, isInDoubt, cause);
            case READ_HISTORY -> this;
        };
    }

    /**
     * Returns the state after etcd has run out of space. If the request was a {@code WRITE}, etcd may have applied it
     * before it noticed, and now refuses to put the guard. In that case the client deletes the guard, which blocks
     * delayed copies of the write and shows whether one was applied.
     */
    private WriteState outOfSpace() {
        return task == Request.WRITE
                ? new WriteState(Request.DELETE_GUARD, guardRevision, true, Cause.REFUSED)
                : refused();
    }

    /**
     * Returns the state that ends the write as not applied. If an earlier attempt may still be applied, returns the
     * state that first blocks that attempt with a fence.
     */
    private WriteState fenceOrEnd(Cause why) {
        // After failed conditions the guard needs no reset, because the response shows that it is unchanged.
        boolean needsReset = guardRevision > 0 && why != Cause.CONDITIONS;
        return isInDoubt
                ? new WriteState(Request.FENCE, guardRevision, true, why)
                : end(new NotApplied(why, needsReset), guardRevision);
    }

    /**
     * Returns the state after the guard's first change since the known revision. {@code mark}, the guard's value after
     * that change, shows whether the write was applied.
     */
    private WriteState settled(long revision, GuardMark mark, long next) {
        return mark == GuardMark.APPLIED || mark == GuardMark.APPLIED_OTHERWISE
                ? end(new Applied(revision, mark == GuardMark.APPLIED_OTHERWISE), next)
                : notApplied(next);
    }

    /**
     * Returns the state once it is certain that no attempt so far was or will be applied. The write starts over if
     * {@code cause} is {@code NONE}, and ends otherwise.
     */
    private WriteState notApplied(long next) {
        return cause == Cause.NONE ? begin(next) : end(new NotApplied(cause, false), next);
    }

    private WriteState end(WriteTask end, long next) {
        return new WriteState(end, next, false, cause);
    }
}
