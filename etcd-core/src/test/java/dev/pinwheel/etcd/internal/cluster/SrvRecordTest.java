package dev.pinwheel.etcd.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.pinwheel.etcd.DiscoveryException;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SrvRecordTest {

    @Test // C7
    void dotAtTheEndOfAHost_isRemoved() {
        assertThat(SrvRecord.parse("10 60 2379 node1.example.com.").toUri("https"))
                .isEqualTo(URI.create("https://node1.example.com:2379"));
    }

    @Test // C7
    void lowestPriority_comesFirst() {
        List<SrvRecord> ordered = SrvRecord.inOrder(
                List.of(record(20, 100, "c"), record(10, 0, "a"), record(15, 1, "b")), new SplittableRandom(1));

        assertThat(ordered).extracting(SrvRecord::host).containsExactly("a", "b", "c");
    }

    @Test // C7
    void weight_decidesWithinAPriority() {
        SplittableRandom random = new SplittableRandom(7);
        int heavyFirst = 0;
        for (int i = 0; i < 1_000; i++) {
            List<SrvRecord> ordered =
                    SrvRecord.inOrder(List.of(record(1, 90, "heavy"), record(1, 10, "light")), random);
            heavyFirst += ordered.get(0).host().equals("heavy") ? 1 : 0;
        }
        assertThat(heavyFirst).isBetween(800, 970);
    }

    @ParameterizedTest // C7
    @CsvSource({"0, 0, 0, 1000, 1000", "1, 1, 1, 1000, 1000", "1, 1, 2, 750, 1500", "0, 0, 4, 300, 2400"})
    void equalWeights_comeFirstEquallyOften(int a, int b, int c, int timesAOrB, int timesC) {
        SplittableRandom random = new SplittableRandom(7);
        List<SrvRecord> records = List.of(record(1, a, "a"), record(1, b, "b"), record(1, c, "c"));

        List<String> first = Stream.generate(
                        () -> SrvRecord.inOrder(records, random).get(0).host())
                .limit(3_000)
                .toList();

        assertThat(Collections.frequency(first, "a")).isCloseTo(timesAOrB, within(100));
        assertThat(Collections.frequency(first, "b")).isCloseTo(timesAOrB, within(100));
        assertThat(Collections.frequency(first, "c")).isCloseTo(timesC, within(100));
    }

    @Test
    void unreadableRecord_isNamed() {
        assertThatThrownBy(() -> SrvRecord.parse("10 x"))
                .isInstanceOf(DiscoveryException.class)
                .hasMessageContaining("\"10 x\"");
    }

    private static SrvRecord record(int priority, int weight, String host) {
        return new SrvRecord(priority, weight, 2379, host);
    }
}
