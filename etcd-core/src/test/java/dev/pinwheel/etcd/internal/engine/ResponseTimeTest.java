package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the latency estimate that the client uses under overload (F22.2). */
class ResponseTimeTest {
    private static final long PAUSE = Duration.ofMillis(1_001).toNanos();

    /**
     * The middle column lists response times, with commas separating one-second periods. The clock starts near
     * Long.MAX_VALUE, so that it overflows during the test.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    no second period yet   | 7 7               | 0
                    mixed calls            | 1 9 1,9 1,1 9     | 9
                    a quick one at the end | 1 9 1,9 1,9 1     | 1
                    the end of a stall     | 2,2,900 800       | 2
                    a second after a stall | 2,900 800,2       | 2
                    two seconds after it   | 900 800,2,2       | 2
                    etcd has become slow   | 2,2,90,90         | 90
                    etcd is quick again    | 90,90,90,2,2      | 2
                    """)
    void estimate_isTheCappedMedianOfThreeSeconds(String situation, String seconds, long estimate) {
        long now = Long.MAX_VALUE - 2 * PAUSE;
        ResponseTime time = new ResponseTime(now);

        for (String second : seconds.split(",", -1)) {
            now += PAUSE;
            for (String took : second.split(" ", -1)) {
                time.add(Long.parseLong(took), now);
            }
        }

        assertThat(time.estimate()).as(situation).isEqualTo(estimate);
    }
}
