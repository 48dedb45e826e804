package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * T6.7: a request is sent immediately, whatever its size.
 *
 * <p>With Nagle's algorithm on, the last segment of a request may wait until the server has acknowledged the one before
 * it, which takes 40 ms or more. The test compares request sizes with each other, so the machine's speed does not
 * matter.
 */
public abstract class DelayChapter {
    private static final List<Integer> SIZES = List.of(1, 1_024, 9_216, 70_000);

    /** Omits the largest size, because encrypting it on a cold JVM takes as long as the delay being tested. */
    private static final List<Integer> SIZES_OVER_TLS = SIZES.subList(0, 3);

    private static final int EXCHANGES_PER_SIZE = 30;
    private static final long DELAYED_MILLIS = 25;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Certifies(Rule.T6_7)
    @RealTime
    void largeRequests_leaveAsSoonAsSmallOnes(boolean tls, Fixture fixture) throws Exception {
        RawServer server = fixture.server(tls, answering(ok("x")));
        Transport transport = fixture.transportTo(server);
        Map<Integer, Long> fastest = fastestMillis(tls ? SIZES_OVER_TLS : SIZES, server, transport, fixture);
        expect(
                Collections.max(fastest.values()) - Collections.min(fastest.values()) < DELAYED_MILLIS,
                "expected requests of all sizes to take about equally long, but they differed by " + DELAYED_MILLIS
                        + " ms or more. Best time in ms, by body size in bytes: " + fastest);
    }

    /** Uses each size's best time, because Nagle's algorithm delays every exchange, while load only delays some. */
    private static Map<Integer, Long> fastestMillis(
            List<Integer> sizes, RawServer server, Transport transport, Fixture fixture) throws InterruptedException {
        Map<Integer, Long> fastest = new TreeMap<>();
        for (int i = 0; i < EXCHANGES_PER_SIZE; i++) {
            for (int size : sizes) {
                long started = System.nanoTime();
                fixture.execute(transport, put(server.uri("/"), "x".repeat(size)))
                        .as("one of many sequential PUT requests of different sizes")
                        .awaitBody();
                long took = Duration.ofNanos(System.nanoTime() - started).toMillis();
                fastest.merge(size, took, Math::min);
            }
        }
        return fastest;
    }
}
