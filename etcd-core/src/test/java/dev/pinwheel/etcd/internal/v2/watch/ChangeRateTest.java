package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeRateTest {
    private static final Duration MINUTE = Duration.ofSeconds(60);

    private final ChangeRate quiet =
            new ChangeRate(100, Duration.ZERO, ChangeRate.MAX_POLL_TIME, ChangeRate.MAX_POLL_TIME);

    @Test // W2
    void onQuietStore_pollsAreOpenForAlmostAMinute() {
        ChangeRate rate = ChangeRate.unknown();
        Duration now = Duration.ZERO;
        for (int i = 0; i < 20; i++) {
            rate = rate.after(100 + i, now);
            assertThat(rate.pollTime()).isEqualTo(Duration.ofSeconds(55)).isLessThan(MINUTE);
            now = now.plus(rate.window());
        }
        assertThat(rate.window()).isEqualTo(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 50, 100, 400, 1_000}) // W4
    void poll_lastsForAQuarterOfTheHistory(int changesASecond) {
        ChangeRate rate = ChangeRate.unknown();
        Duration now = Duration.ZERO;
        for (int i = 0; i < 100; i++) {
            rate = rate.after(now.toMillis() * changesASecond / 1_000, now);
            now = now.plus(rate.window());
        }

        assertThat(rate.pollTime().toMillis() * changesASecond / 1_000).isLessThanOrEqualTo(255);
    }

    @Test // W4
    void speedOfTheStore_isMeasuredLessOften() {
        ChangeRate first = ChangeRate.unknown().after(100, Duration.ZERO);
        ChangeRate second = first.after(100, Duration.ofSeconds(1));

        assertThat(first.window()).isEqualTo(Duration.ofSeconds(1));
        assertThat(second.window()).isEqualTo(Duration.ofSeconds(2));
        assertThat(second.after(100, Duration.ofSeconds(3)).window()).isEqualTo(Duration.ofSeconds(4));
    }

    @Test // W4
    void fasterStore_shortensPollsAtOnce() {
        assertThat(quiet.after(1_100, Duration.ofSeconds(4)).pollTime()).isEqualTo(Duration.ofSeconds(1));
        assertThat(quiet.after(9_000, Duration.ofMillis(3)).pollTime()).isEqualTo(Duration.ofMillis(250));
    }

    @Test // W4
    void slowerStore_countsOnlyAfterAWindow() {
        ChangeRate busy = quiet.after(1_100, Duration.ofSeconds(4));

        assertThat(busy.after(1_100, Duration.ofMillis(4_700))).isEqualTo(busy);
        assertThat(quiet.after(103, Duration.ofMillis(2))).isEqualTo(quiet);
    }

    @Test // W4
    void lowerIndex_countsAsNoChange() {
        assertThat(quiet.after(7, Duration.ofSeconds(50)).pollTime()).isEqualTo(ChangeRate.MAX_POLL_TIME);
    }

    @Test // W2
    void jitter_shortensByUpToAQuarter() {
        Random random = new Random(7);
        for (int i = 0; i < 1_000; i++) {
            assertThat(ChangeRate.withJitter(MINUTE, random)).isBetween(Duration.ofSeconds(45), MINUTE);
            assertThat(ChangeRate.withJitter(ChangeRate.MIN_POLL_TIME, random)).isEqualTo(ChangeRate.MIN_POLL_TIME);
        }
        assertThat(ChangeRate.withJitter(MINUTE, random)).isNotEqualTo(ChangeRate.withJitter(MINUTE, random));
    }
}
