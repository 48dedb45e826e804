package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queues of an overloaded client from sending each call too late (F22). <b>The client is overloaded once a
 * call that was sent in the second half of its deadline has missed it. A queued call is then held back if it is in its
 * second half, too, and has no time left for three responses.</b> It leaves its place to the next call, and fails
 * unsent at its deadline. The overload is over when no call was held back for a whole deadline.
 *
 * <p>The {@link ResponseTime} comes from the last seconds, and a stall does not count. So no call is held back when
 * etcd is quick again. A call that misses its deadline while its member answers others counts as a response that took
 * the whole deadline, because calls that are all sent too late have no responses to measure.
 *
 * <p>The grant for a write with a time to live is held back if that write would be, three responses later.
 *
 * <p>Without this rule, a queue grows until each call is sent just before its deadline. Then every write ends in doubt,
 * although etcd applies it.
 *
 * <p>The queues for permits, for guards, for grants and of joined calls all ask this object. Thread-safe.
 */
public final class Overload {
    /** Leaves room for a response that is slower than usual, and for a write that needs several requests. */
    private static final int RESPONSES = 3;

    private final ResponseTime responseTime;
    private volatile @Nullable Deadline end;

    Overload(long now) {
        this.responseTime = new ResponseTime(now);
    }

    /** An attempt that was sent at this time has its response now. */
    void answered(long sentAt, long now) {
        responseTime.add(now - sentAt, now);
    }

    /** A call has no response at its deadline, although its member answers other requests. */
    void tooSlowFor(Deadline deadline) {
        responseTime.add(Timer.nanos(deadline.allowed()), deadline.runtime().nanoTime());
    }

    /** A call that was sent at this time has no response at its deadline. */
    public void missed(Deadline deadline, long sentAt) {
        if (isInSecondHalf(deadline, sentAt)) {
            lastFor(deadline);
        }
    }

    /** Returns whether a call that has reached the front of its queue has to stay unsent. */
    public boolean holdsBack(Deadline deadline) {
        return isOn() && holdsBackAt(deadline.runtime().nanoTime(), deadline);
    }

    /** Returns the same for the grant of a lease. It is of no use if its write is held back afterwards. */
    public boolean holdsBackGrant(Deadline deadline) {
        return isOn() && holdsBackAt(deadline.runtime().nanoTime() + neededTime(), deadline);
    }

    private long neededTime() {
        return RESPONSES * responseTime.estimate();
    }

    private boolean holdsBackAt(long time, Deadline deadline) {
        boolean isHeldBack = isInSecondHalf(deadline, time) && deadline.endsAt() - time < neededTime();
        if (isHeldBack) {
            lastFor(deadline);
        }
        return isHeldBack;
    }

    public boolean isOn() {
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
