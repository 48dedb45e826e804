package dev.pinwheel.etcd.spi.support;

import static java.util.Collections.max;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DownloadWindowTest {
    private static final int MIB = 1 << 20;
    private static final int FRAME = 16_000;
    private static final long MILLIS = 1_000_000;
    private static final long FAST = 1_000_000_000;
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    /** A download in virtual time, over a link with an unbounded queue. The default round trip is 20 ms. */
    private static final class Download {
        private static final long ROUND_TRIP = 20 * MILLIS;
        private static final long ORIGIN = Long.MAX_VALUE - 50 * MILLIS; // nanoTime() may overflow.

        private record Frame(int bytes, long earliestArrival) {}

        private final Queue<Frame> inFlight = new ArrayDeque<>();
        private final DownloadWindow window;
        private final long roundTrip;
        private long elapsed;
        private int credit;

        Download(int bodyLimit, int minUpdate) {
            this(bodyLimit, minUpdate, ROUND_TRIP, 0);
        }

        Download(int bodyLimit, int minUpdate, long roundTrip, long serverDelay) {
            this.roundTrip = roundTrip;
            window = new DownloadWindow(bodyLimit, minUpdate, ORIGIN - serverDelay);
            grant(MIB);
        }

        private void grant(int increment) {
            credit += increment;
            for (int left = increment; left > 0; left -= FRAME) {
                inFlight.add(new Frame(Math.min(left, FRAME), elapsed + roundTrip));
            }
        }

        /** Returns the size of the window after each update. */
        List<Integer> receive(int bytes, long bytesPerSecond) {
            List<Integer> sizes = new ArrayList<>();
            for (int left = bytes; left > 0; ) {
                Frame frame = inFlight.remove();
                elapsed = Math.max(elapsed, frame.earliestArrival()) + 1_000 * MILLIS * frame.bytes() / bytesPerSecond;
                left -= frame.bytes();
                credit -= frame.bytes();
                window.onReceived(frame.bytes(), ORIGIN + elapsed);
                int increment = window.onConsumed(frame.bytes(), ORIGIN + elapsed);
                if (increment != 0) {
                    grant(increment);
                    sizes.add(credit);
                }
            }
            return sizes;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, MIB / 2})
    void fastLink_delivers10MegabytesInFiveRoundTrips(int minUpdate) {
        Download download = new Download(NO_LIMIT, minUpdate);

        download.receive(10_000_000, FAST);

        assertThat(download.elapsed / Download.ROUND_TRIP).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {50_000, 500_000, 2_000_000, 4_000_000})
    void slowLink_getsNeitherMoreNorEarlierCredit(int rate) {
        assertThat(new Download(NO_LIMIT, MIB / 2).receive(20 * MIB, rate))
                .containsOnly(MIB)
                .hasSizeLessThanOrEqualTo(40);
    }

    @ParameterizedTest
    @ValueSource(ints = {6_000_000, 20_000_000, 60_000_000})
    void longRoundTrip_windowHoldsAtMost250Millis(int rate) {
        assertThat(max(new Download(NO_LIMIT, MIB / 2, 100 * MILLIS, 0).receive(100 * MIB, rate)))
                .isBetween(rate / 5, rate / 4 + FRAME);
    }

    @ParameterizedTest
    @CsvSource({"1, 1048576", "3000000, 3000000", "2147483647, 16777216"})
    void fastLink_growsWindowToItsLimit(int bodyLimit, int expected) {
        // T8.9
        assertThat(max(new Download(bodyLimit, MIB / 2).receive(100 * MIB, FAST)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"20000000, 0", "120000000, 0", "120000000, 100", "1000000000, 100"})
    void lan_keepsSmallestWindow(int rate, int serverMillis) {
        assertThat(new Download(NO_LIMIT, MIB / 2, MILLIS, serverMillis * MILLIS).receive(100 * MIB, rate))
                .containsOnly(MIB);
    }

    @ParameterizedTest
    @ValueSource(ints = {30_000_000, 60_000_000, 120_000_000})
    void saturatedLink_windowHoldsAboutFourRoundTrips(int rate) {
        int bytesPerRoundTrip = rate / 50;

        assertThat(new Download(NO_LIMIT, MIB / 2).receive(100 * MIB, rate))
                .last()
                .satisfies(size -> assertThat(size).isBetween(3 * bytesPerRoundTrip, 5 * bytesPerRoundTrip));
    }

    @Test
    void linkSlowsDownAndRecovers_windowFollows() {
        Download download = new Download(NO_LIMIT, MIB / 2);
        download.receive(100 * MIB, FAST);
        download.receive(125_000, 500_000);

        assertThat(download.receive(20 * MIB, 500_000)).containsOnly(MIB);
        assertThat(download.receive(100 * MIB, FAST)).endsWith(16 * MIB);
    }

    @Test
    void listenerCatchesUpOnSlowLink_windowDoesNotGrow() {
        DownloadWindow window = new DownloadWindow(NO_LIMIT, 1, -20 * MILLIS);
        window.onReceived(MIB, 0);

        assertThat(window.onConsumed(MIB, 5_000 * MILLIS)).isEqualTo(MIB);
        window.onReceived(MIB / 4, 5_100 * MILLIS);
        assertThat(window.onConsumed(MIB / 4, 5_100 * MILLIS)).isEqualTo(MIB / 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, MIB + 1})
    void minUpdateOutOfRange_isRejected(int minUpdate) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DownloadWindow(NO_LIMIT, minUpdate, 0))
                .withMessageContaining("minUpdate");
    }
}
