package dev.pinwheel.etcd.internal.v3.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how long gets that are batched by default wait for each other (K8.1). */
class AdaptiveWaitTest {
    private static final long MILLISECOND = 1_000_000;

    private final AdaptiveWait wait = new AdaptiveWait();
    private long now;

    @Test
    void manyCallers_whenOnlyTheRoundTripIsLong_doNotWait() {
        run(200, 20 * MILLISECOND, Duration.ofSeconds(1));

        assertThat(wait.limit()).isZero();
    }

    @Test
    void manyCallers_whenALongRoundTripVaries_doNotWait() {
        run(0, 20 * MILLISECOND, Duration.ofSeconds(1));
        run(56, 23 * MILLISECOND, Duration.ofSeconds(1));

        assertThat(wait.limit()).isZero();
    }

    @Test
    void loadedServer_makesManyCallersWaitLongerThanFew() {
        run(0, MILLISECOND, Duration.ofSeconds(1));
        run(56, 3 * MILLISECOND, Duration.ofSeconds(1));
        assertThat(wait.limit()).isBetween(MILLISECOND / 2, MILLISECOND);

        run(12, 3 * MILLISECOND, Duration.ofSeconds(5));
        assertThat(wait.limit()).isBetween(1L, MILLISECOND / 10);
    }

    @Test
    void fewCallers_soonAfterABurst_doNotWait() {
        run(0, MILLISECOND, Duration.ofSeconds(1));
        run(248, 3 * MILLISECOND, Duration.ofSeconds(1));
        run(4, 2 * MILLISECOND, Duration.ofMillis(30));

        assertThat(wait.limit()).isZero();
    }

    @Test
    void longerRoundTrip_afterAWhile_isNoLongerTakenForLoad() {
        run(56, MILLISECOND, Duration.ofSeconds(1));
        run(56, 20 * MILLISECOND, Duration.ofSeconds(25));

        assertThat(wait.limit()).isZero();
    }

    private void run(int excessCalls, long latency, Duration time) {
        for (long end = now + time.toNanos(); now < end; now += latency) {
            wait.onCall(excessCalls);
            wait.onLatency(latency, now);
        }
    }
}
