package dev.pinwheel.etcd.internal.runtime;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DeadlineTest {
    /** The tolerance for comparisons. The virtual clock advances by 1 ns every time it is read. */
    private static final Duration TICKS = Duration.ofNanos(10);

    @Test // F12
    void timeLeft_isZero_afterTheEnd() {
        Deadline deadline = Deadline.in(runtime(), Duration.ofSeconds(9));

        pass(Duration.ofSeconds(10));

        assertThat(deadline.left()).isZero();
    }

    @Test // F12
    void timeLeft_countsFromTheStart() {
        Deadline deadline = Deadline.in(runtime(), Duration.ofMinutes(3));

        pass(Duration.ofMinutes(1));

        assertThat(deadline.left()).isCloseTo(Duration.ofMinutes(2), TICKS);
    }

    @Test
    void veryLongDeadline_doesNotOverflow() {
        assertThat(Deadline.in(runtime(), Duration.ofSeconds(Long.MAX_VALUE)).left())
                .isGreaterThan(Duration.ofDays(36_500));
    }

    @Test // F15
    void attempt_getsAnEqualShare_ofAtLeast50Ms() {
        Deadline deadline = Deadline.in(runtime(), Duration.ofHours(3));

        assertThat(deadline.share(3)).isCloseTo(Duration.ofHours(1), TICKS);
        assertThat(deadline.share(1)).isCloseTo(Duration.ofHours(3), TICKS);
        assertThat(Deadline.in(runtime(), Duration.ofMillis(90)).share(3)).isEqualTo(Duration.ofMillis(50));
    }
}
