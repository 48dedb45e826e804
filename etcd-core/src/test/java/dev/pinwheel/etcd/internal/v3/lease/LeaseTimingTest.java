package dev.pinwheel.etcd.internal.v3.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a lease is renewed and when it is considered lost. Times are in milliseconds. */
class LeaseTimingTest {

    @ParameterizedTest // L1
    @CsvSource({"2, 667, 333, 1500", "5, 1667, 833, 4500", "15, 5000, 2000, 13500", "60, 20000, 2000, 54000"})
    void timesFollowFromTheTtl(int ttl, long firstRenewal, long wait, long lostAfter) {
        LeaseTiming timing = LeaseTiming.startingAt(ms(100), Duration.ofSeconds(ttl));
        assertThat(toMs(timing.nextAt())).isEqualTo(100 + firstRenewal);
        assertThat(toMs(timing.lostAt())).isEqualTo(100 + lostAfter);
        LeaseTiming sent = timing.sending(timing.nextAt());
        assertThat(toMs(sent.nextAt())).isEqualTo(100 + firstRenewal + wait);
        assertThat(sent.lostAt()).isEqualTo(timing.lostAt());
    }

    @Test
    void firstRenewal_canBeEarlier() {
        LeaseTiming timing =
                LeaseTiming.startingAt(ms(100), Duration.ofSeconds(60)).renewedFirstAfter(0.25);
        assertThat(toMs(timing.nextAt())).isEqualTo(100 + 5000);
        assertThat(toMs(timing.lostAt())).isEqualTo(100 + 54_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, Long.MAX_VALUE - 1_000_000_000L, Long.MIN_VALUE})
    void clockThatOverflows_changesNothing(long start) {
        LeaseTiming timing = LeaseTiming.startingAt(start, Duration.ofSeconds(5));
        assertThat(timing.at(start + ms(4499)).isLost()).isFalse();
        assertThat(timing.at(start + ms(4500)).isLost()).isTrue();
        assertThat(timing.isRenewalDue(start + ms(1600))).isFalse();
        assertThat(timing.isRenewalDue(start + ms(1700))).isTrue();
        assertThat(timing.wakesAt()).isEqualTo(timing.nextAt());
    }

    @Test
    void answeredRenewal_countsFromWhenItWasSent() {
        LeaseTiming timing = five().sending(ms(1700)).sending(ms(2600));
        LeaseTiming late = timing.renewed(ms(1700), Duration.ofSeconds(5), ms(2700));
        assertThat(toMs(late.lostAt())).isEqualTo(1700 + 4500);
        LeaseTiming next = late.sending(ms(3400)).renewed(ms(3400), Duration.ofSeconds(5), ms(3500));
        assertThat(toMs(next.lostAt())).isEqualTo(3400 + 4500);
    }

    @Test // L1: A proxy may merge the two renewals, and reuse the first response for both.
    void answerToARepeatedRenewal_countsFromTheFirst() {
        LeaseTiming timing = five().sending(ms(1700)).sending(ms(2600));
        LeaseTiming second = timing.renewed(ms(2600), Duration.ofSeconds(5), ms(2700));
        assertThat(toMs(second.lostAt())).isEqualTo(1700 + 4500);
        assertThat(second.renewed(ms(1700), Duration.ofSeconds(5), ms(2700))).isEqualTo(second);
    }

    @Test // L1: After a long process pause, the response to an earlier renewal arrives too late to save the lease.
    void lostLease_staysLost() {
        LeaseTiming lost = five().sending(ms(1700)).at(ms(4600));
        LeaseTiming answered = lost.renewed(ms(1700), Duration.ofSeconds(5), ms(4600));
        assertThat(answered.isLost()).isTrue();
        assertThat(answered.isRenewalDue(ms(60_000))).isFalse();
    }

    @Test
    void failures_areRepeatedAtOnceAndThenWithPauses() {
        LeaseTiming timing = five();
        long now = timing.nextAt();
        for (long pause : new long[] {0, 50, 100, 200, 400, 800, 833, 833}) {
            timing = timing.sending(now).failed(now, now);
            assertThat(toMs(timing.nextAt() - now)).isEqualTo(pause);
            now = timing.nextAt();
        }
    }

    @Test
    void failureOfAnEarlierRenewal_changesNothing() {
        LeaseTiming timing = five().sending(ms(1700)).sending(ms(2600));
        assertThat(timing.failed(ms(1700), ms(2700))).isEqualTo(timing);
    }

    /**
     * The simulated server either drops a renewal or responds within a third of the TTL. The client must never consider
     * a lease alive after it has expired on the server. If no renewal is dropped, the client must keep the lease.
     */
    @Property
    void client_neverBelievesInAnEndedLease(
            @ForAll @LongRange(min = 2, max = 600) long ttl,
            @ForAll @LongRange(min = 0, max = 1000) long seed,
            @ForAll @IntRange(min = 0, max = 100) int dropped) {
        var random = new java.util.Random(seed);
        Duration granted = Duration.ofSeconds(ttl);
        long now = 0;
        long serverEndsAt = granted.toNanos();
        LeaseTiming timing = LeaseTiming.startingAt(0, granted);
        for (int i = 0; i < 200 && !timing.isLost(); i++) {
            now = Math.max(now, timing.wakesAt());
            timing = timing.at(now);
            if (timing.isRenewalDue(now)) {
                long sent = now;
                timing = timing.sending(sent);
                if (random.nextInt(100) >= dropped) {
                    long received = sent + random.nextLong(granted.toNanos() / 6 + 1);
                    if (received < serverEndsAt) {
                        serverEndsAt = received + granted.toNanos();
                        now = received + random.nextLong(granted.toNanos() / 6 + 1);
                        timing = timing.at(now).renewed(sent, granted, now);
                    }
                }
            }
            assertThat(timing.isLost() || timing.lostAt() < serverEndsAt).isTrue();
        }
        if (dropped == 0) {
            assertThat(timing.isLost()).isFalse();
        }
    }

    /**
     * Simulates a proxy that merges renewals while its connection is stalled. Only the first renewal reaches etcd, and
     * the proxy reuses that response for the others.
     */
    @Property
    void clientOfAProxy_neverBelievesInAnEndedLease(
            @ForAll @LongRange(min = 2, max = 600) long ttl, @ForAll @LongRange(min = 0, max = 1000) long seed) {
        var random = new java.util.Random(seed);
        Duration granted = Duration.ofSeconds(ttl);
        long now = 0;
        long serverEndsAt = granted.toNanos();
        boolean isWaiting = false;
        LeaseTiming timing = LeaseTiming.startingAt(0, granted);
        for (int i = 0; i < 200 && !timing.isLost(); i++) {
            now = Math.max(now + 2, timing.wakesAt());
            timing = timing.at(now);
            if (timing.isRenewalDue(now)) {
                timing = timing.sending(now);
                serverEndsAt = isWaiting ? serverEndsAt : now + granted.toNanos();
                isWaiting = random.nextInt(3) > 0;
                if (!isWaiting) {
                    timing = timing.renewed(now, granted, now + 1);
                }
            }
            assertThat(timing.isLost() || timing.lostAt() < serverEndsAt).isTrue();
        }
    }

    private static LeaseTiming five() {
        return LeaseTiming.startingAt(0, Duration.ofSeconds(5));
    }

    private static long ms(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    private static long toMs(long nanos) {
        return Math.round(nanos / 1e6);
    }
}
