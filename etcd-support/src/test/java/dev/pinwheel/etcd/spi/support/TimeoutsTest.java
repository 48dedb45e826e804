package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeoutsTest {

    @Test
    void millis_roundsUpAndFitsInAnInt() {
        assertThat(Timeouts.millis(Duration.ZERO)).isZero();
        assertThat(Timeouts.millis(Duration.ofNanos(1))).isEqualTo(1);
        assertThat(Timeouts.millis(Duration.ofMillis(7))).isEqualTo(7);
        assertThat(Timeouts.millis(Duration.ofSeconds(Long.MAX_VALUE))).isBetween(1L, (long) Integer.MAX_VALUE);
    }
}
