package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queues of an overloaded client from sending each call too late. <b>Once a call that was sent in the second
 * half of its deadline has missed it, queued calls are sent only in their first half</b> (F22).
 *
 * <p>Without this rule, a queue grows until each call is sent just before its deadline. Then every write ends in doubt,
 * although etcd applies it. A call that is held back leaves its place to the next one, and fails unsent at its
 * deadline. The overload is over when no call was held back for a whole deadline.
 *
 * <p>The queues for permits, for guards and of joined calls all ask this object. Thread-safe.
 */
public final class Overload {
    private volatile @Nullable Deadline end;

    /** A call that was sent at this time has no response at its deadline. */
    public void missed(Deadline deadline, long sentAt) {
        if (isInSecondHalf(deadline, sentAt)) {
            lastFor(deadline);
        }
    }

    /** Returns whether a call that has reached the front of its queue has to stay unsent. */
    public boolean holdsBack(Deadline deadline) {
        boolean isHeldBack =
                isOn() && isInSecondHalf(deadline, deadline.runtime().nanoTime());
        if (isHeldBack) {
            lastFor(deadline);
        }
        return isHeldBack;
    }

    boolean isOn() {
        Deadline current = end;
        return current != null && !current.left().isZero();
    }

    /** A call with a short deadline must not end the overload early for calls with a long one. */
    private synchronized void lastFor(Deadline deadline) {
        Deadline current = end;
        if (current == null || current.left().compareTo(deadline.allowed()) < 0) {
            end = Deadline.in(deadline.runtime(), deadline.allowed());
        }
    }

    private static boolean isInSecondHalf(Deadline deadline, long time) {
        return deadline.endsAt() - time < Timer.nanos(deadline.allowed()) / 2;
    }
}
