package dev.pinwheel.etcd.embedded.state.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimeToLiveTest {

    @ParameterizedTest
    @CsvSource({"10000, 10", "9001, 10", "1, 1", "0, 0", "-1, 0", "-999, 0", "-1000, -1", "-1001, -1", "-2500, -2"})
    void seconds_areRoundedUp(long millisLeft, long seconds) {
        Instant end = Instant.parse("2026-11-22T07:00:00Z");

        assertThat(TimeToLive.until(end, end.minusMillis(millisLeft)).seconds()).isEqualTo(seconds);
    }

    @ParameterizedTest
    @CsvSource({"30, 1", "0, 1", "-5, 1", "-9000000000, 0"})
    void clockAtEpoch_keyExpiresUnlessItsTtlOverflowed(long secondsLeft, long expired) {
        Store store = new Store(0);
        Optional<Instant> end = Optional.of(Instant.EPOCH.plusSeconds(secondsLeft));
        store.execute(new Set(new Key("/a"), NodeKind.FILE, Optional.of(Bytes.EMPTY), end), Instant.EPOCH);

        store.expire(Instant.EPOCH.plusSeconds(60));

        assertThat(store.counts().getOrDefault(Counter.EXPIRE_COUNT, 0L)).isEqualTo(expired);
    }
}
