package dev.pinwheel.etcd.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DeadlineTest {

    @Test // F12
    void timeLeft_isZero_afterTheEnd() {
        assertThat(new Deadline(new SystemRuntime(), Duration.ofSeconds(9), System.nanoTime() - 1).left())
                .isZero();
    }

    @Test // F12
    void timeLeft_countsFromTheStart() {
        Deadline halfway = new Deadline(
                new SystemRuntime(),
                Duration.ofHours(2),
                System.nanoTime() + Duration.ofHours(1).toNanos());

        assertThat(halfway.left()).isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
    }

    @Test
    void veryLongDeadline_doesNotOverflow() {
        assertThat(Deadline.in(new SystemRuntime(), Duration.ofSeconds(Long.MAX_VALUE))
                        .left())
                .isGreaterThan(Duration.ofDays(36_500));
    }

    @Test // F15
    void attempt_getsAnEqualShare_ofAtLeast50Ms() {
        Deadline deadline = Deadline.in(new SystemRuntime(), Duration.ofHours(3));

        assertThat(deadline.share(3)).isBetween(Duration.ofMinutes(59), Duration.ofHours(1));
        assertThat(deadline.share(1)).isGreaterThan(Duration.ofMinutes(179));
        assertThat(Deadline.in(new SystemRuntime(), Duration.ofMillis(90)).share(3))
                .isEqualTo(Duration.ofMillis(50));
    }
}
