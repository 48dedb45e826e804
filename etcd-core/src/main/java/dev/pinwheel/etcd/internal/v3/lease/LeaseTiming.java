package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;

/**
 * Decides when to renew a lease, and when to consider it lost (L1, L2). Immutable. All times are nanoseconds on a
 * monotonic clock.
 *
 * <p>The lease cannot expire before {@code renewedAt} plus its TTL, because the client measures from when it sent a
 * renewal, while etcd measures from when it received it. The lease is considered lost one safety margin earlier, so
 * that its holders have time to stop.
 *
 * <p>{@code etcd grpc-proxy} can answer a renewal with the response to an earlier one (seen on 3.6.17). A response
 * therefore proves only that one of the renewals sent since the previous response reached etcd, so the TTL is measured
 * from the first of them.
 *
 * @param granted the TTL that etcd granted
 * @param renewedAt the time from which the TTL is measured
 * @param answeredAt when the last response arrived
 * @param firstSentAt when the first renewal since the last response was sent; at most {@code answeredAt} if there was
 *     none
 * @param sentAt when the last renewal was sent
 * @param nextAt when the next renewal is due
 * @param failures how many attempts have failed since the last response
 * @param isLost whether the lease is lost, which is permanent
 */
public record LeaseTiming(
        Duration granted,
        long renewedAt,
        long answeredAt,
        long firstSentAt,
        long sentAt,
        long nextAt,
        int failures,
        boolean isLost) {
    private static final int RENEWALS_PER_TTL = 3;
    private static final int TIMEOUTS_PER_TTL = 6;
    private static final long MAX_RENEWAL_TIMEOUT = Duration.ofSeconds(2).toNanos();
    private static final int MARGINS_PER_TTL = 10;
    private static final long MIN_MARGIN = Duration.ofMillis(500).toNanos();

    /** Returns the timing of a lease that was granted or renewed by a request sent at {@code sentAt}. */
    static LeaseTiming startingAt(long sentAt, Duration granted) {
        return answered(sentAt, sentAt, granted);
    }

    private static LeaseTiming answered(long renewedAt, long now, Duration granted) {
        long nextAt = renewedAt + Timer.nanos(granted) / RENEWALS_PER_TTL;
        return new LeaseTiming(granted, renewedAt, now, now, now, nextAt, 0, false);
    }

    /** Returns a copy whose first renewal is due after this fraction of the usual interval. */
    LeaseTiming renewedFirstAfter(double part) {
        long next = renewedAt + (long) ((nextAt - renewedAt) * part);
        return new LeaseTiming(granted, renewedAt, answeredAt, firstSentAt, sentAt, next, failures, isLost);
    }

    private long ttl() {
        return Timer.nanos(granted);
    }

    /** Returns the time at which the lease is considered lost. */
    long lostAt() {
        return renewedAt + ttl() - margin();
    }

    /** Returns the safety margin: how long holders are given to stop after a loss. */
    long margin() {
        return Math.max(ttl() / MARGINS_PER_TTL, MIN_MARGIN);
    }

    /** Returns the state at {@code now}, which is lost once {@link #lostAt} is reached. A lost lease stays lost. */
    LeaseTiming at(long now) {
        return isLost || now - lostAt() < 0 ? this : lost();
    }

    private LeaseTiming lost() {
        return new LeaseTiming(granted, renewedAt, answeredAt, firstSentAt, sentAt, nextAt, failures, true);
    }

    /** Returns whether half of the TTL has elapsed. If so, the renewal is overdue, because it was due after a third. */
    boolean isHalfOver(long now) {
        return now - renewedAt >= ttl() / 2;
    }

    boolean isRenewalDue(long now) {
        return !isLost && now - nextAt >= 0;
    }

    /** Returns the time of the next renewal or of the loss, whichever comes first. */
    long wakesAt() {
        return nextAt - lostAt() < 0 ? nextAt : lostAt();
    }

    /** Returns the state after sending a renewal. The next renewal is due if this one gets no response in time. */
    LeaseTiming sending(long now) {
        long first = firstSentAt - answeredAt > 0 ? firstSentAt : now;
        return new LeaseTiming(granted, renewedAt, answeredAt, first, now, now + renewalTimeout(), failures, isLost);
    }

    private long renewalTimeout() {
        return Math.min(ttl() / TIMEOUTS_PER_TTL, MAX_RENEWAL_TIMEOUT);
    }

    /**
     * Returns the state after the response to the renewal that was sent at {@code whenSent}. Ignores the response if
     * another response has arrived after {@code whenSent}.
     */
    LeaseTiming renewed(long whenSent, Duration ttl, long now) {
        return isLost || whenSent - answeredAt <= 0 ? this : answered(firstSentAt, now, ttl);
    }

    /**
     * Returns the state after the renewal sent at {@code whenSent} failed. A retry is due after a short backoff, unless
     * a later renewal has already been sent.
     */
    LeaseTiming failed(long whenSent, long now) {
        if (whenSent != sentAt) {
            return this;
        }
        long pause = BackOff.RECONNECTS.pause(failures).toNanos();
        long next = now + Math.min(pause, renewalTimeout());
        return new LeaseTiming(granted, renewedAt, answeredAt, firstSentAt, sentAt, next, failures + 1, isLost);
    }

    /** Returns how long the lease can go without a successful renewal before it is considered lost. */
    Duration silence() {
        return Duration.ofNanos(lostAt() - renewedAt);
    }
}
