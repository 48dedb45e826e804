package dev.pinwheel.etcd.internal.failover;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackOffTest {

    @ParameterizedTest // W4
    @CsvSource({"-1, 0", "0, 0", "1, 50", "2, 100", "7, 3200", "8, 6400", "9, 6400", "2147483647, 6400"})
    void pause_doublesUpToItsMaximum(int number, long millis) {
        Random random = new Random(7);

        assertThat(BackOff.RECONNECTS.pause(number)).isEqualTo(ofMillis(millis));
        for (int i = 0; i < 1_000; i++) {
            assertThat(BackOff.RECONNECTS.randomPause(number, random))
                    .isBetween(ofMillis(millis / 2), ofMillis(millis));
        }
    }
}
