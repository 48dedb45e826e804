package dev.pinwheel.etcd.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How soon connections are replaced (F19). */
class ConnectionLimitsTest {
    private static final ConnectionLimits FIRST = ConnectionLimits.first(Duration.ofSeconds(2));

    @Test
    void replacementsInARow_getMoreTimeUpToALimit() {
        List<ConnectionLimits> row = Stream.iterate(FIRST, one -> one.next(one.silence(false)))
                .limit(7)
                .toList();
        assertThat(row.stream().map(one -> one.silence(false).toMillis()))
                .containsExactly(500L, 750L, 1000L, 2000L, 4000L, 4000L, 4000L);
        assertThat(row.stream().map(one -> one.refusals().toSeconds())).containsExactly(1L, 2L, 4L, 4L, 4L, 4L, 4L);
    }

    @Test
    void connectionThatLasted_endsTheRow() {
        ConnectionLimits late = new ConnectionLimits(FIRST.unit(), 5);
        assertThat(late.next(Duration.ofMinutes(1))).isEqualTo(FIRST.next(Duration.ZERO));
    }

    @Test
    void largeRequest_getsTheWholeResponseTimeout() {
        assertThat(ConnectionLimits.first(Duration.ofSeconds(30)).silence(true)).hasSeconds(30);
    }
}
