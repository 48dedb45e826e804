package dev.pinwheel.etcd.embedded.wire.http2;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PingLimitTest {

    /** If pings arrive too quickly, etcd closes the connection on the fourth one (observed on 3.4 to 3.7). */
    @ParameterizedTest
    @CsvSource({"1, true, 4", "4, true, 4", "6, true, 0", "6, false, 4", "7300, false, 0"})
    void pings_areAllowed_asInEtcd(int interval, boolean hasStreams, int refused) {
        PingLimit limit = new PingLimit();
        int first = 0;
        for (int i = 1; i <= 10 && first == 0; i++) {
            boolean allowed =
                    limit.allows(Duration.ofSeconds((long) i * interval).toNanos(), hasStreams);
            first = allowed ? 0 : i;
        }
        assertThat(first).isEqualTo(refused);
    }

    @Test
    void answers_resetTheCount() {
        PingLimit limit = new PingLimit();
        for (int i = 0; i < 20; i++) {
            if (i % 3 == 0) {
                limit.answered();
            }
            assertThat(limit.allows(i, true)).isTrue();
        }
    }
}
