package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PingTimeoutTest {
    private final PingTimeout pingTimeout = new PingTimeout();

    /** Simulates a stream that stops responding. Returns the ping timeout, measured in periodic checks. */
    private int checksUntilReplaced() {
        int silent = 0;
        while (!pingTimeout.isOver(silent)) {
            silent++;
        }
        return silent - 1;
    }

    @Test // V1
    void eachReplacedStream_doublesTheTimeUpToALimit() {
        assertThat(IntStream.generate(this::checksUntilReplaced).limit(8)).containsExactly(1, 2, 4, 8, 16, 32, 64, 64);
    }

    @Test // V1
    void streamThatAnswersForLong_restoresTheShortestTime() {
        checksUntilReplaced();
        for (int i = 0; i < 120; i++) {
            assertThat(pingTimeout.isOver(0)).isFalse();
        }
        assertThat(checksUntilReplaced()).isEqualTo(1);
    }
}
