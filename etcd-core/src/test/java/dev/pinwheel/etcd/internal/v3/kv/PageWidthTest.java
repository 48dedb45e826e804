package dev.pinwheel.etcd.internal.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the server-side cost of a paged scan. etcd counts every key in the requested range, even if it returns only one
 * page (K5.3).
 */
class PageWidthTest {
    private static final int KEYS = 20_000;
    private static final int SIZE = 100;
    private static final Bytes NONE = Bytes.utf8("");

    private record Cost(long requests, long counted) {}

    static Stream<Named<IntFunction<Bytes>>> names() {
        Random random = new Random(1);
        return Stream.of(
                Named.of("padded", i -> Bytes.utf8("big/" + (1_000_000 + i))),
                Named.of("not padded", i -> Bytes.utf8("k" + i)),
                Named.of("hexadecimal", _ -> Bytes.utf8("users/" + Long.toHexString(random.nextLong()))),
                Named.of("directories", i -> Bytes.utf8("ns-" + i % 130 + "/deployments/web-" + random.nextInt())),
                Named.of("uneven", i -> Bytes.utf8((int) Math.cbrt(i) + "/pods/" + random.nextInt())),
                Named.of("lowest bytes", i -> Bytes.of(new byte[] {0, 0, (byte) (i >> 8), (byte) i})),
                Named.of("highest bytes", i -> Bytes.of(new byte[] {-1, -1, (byte) ~(i >> 8), (byte) i})));
    }

    @ParameterizedTest
    @MethodSource("names")
    void keysWithAPattern_areCountedAFewTimes(IntFunction<Bytes> name) {
        Cost cost = scan(KEYS, name);

        // If every page requested the whole remaining range, each key would be counted about 100 times.
        assertThat(cost.counted()).isLessThan(10L * KEYS);
        assertThat(cost.requests()).isLessThan(4L * KEYS / SIZE);
    }

    @Test
    void keysThatDifferLate_areReadWithoutEnds() {
        assertThat(scan(1000, i -> Bytes.utf8("x".repeat(300) + i)).requests()).isEqualTo(1000 / SIZE);
    }

    @Test
    void widestGap_isCrossedInAFewRequests() {
        Cost cost = scan(1000, i -> Bytes.utf8(i < 500 ? "a".repeat(250) + (1000 + i) : "z" + i));

        assertThat(cost.requests()).isLessThan(1000 / SIZE + 20);
    }

    private static Cost scan(int count, IntFunction<Bytes> name) {
        List<Bytes> keys =
                IntStream.range(0, count).mapToObj(name).distinct().sorted().toList();
        PageWidth width = PageWidth.UNKNOWN;
        KeyRange rest = KeyRange.all();
        long requests = 0;
        long counted = 0;
        for (int read = 0; read < keys.size(); requests++) {
            assertThat(position(keys, rest.start())).isEqualTo(read);
            Optional<Bytes> end = width.end(rest);
            int inRange = end.map(key -> position(keys, key)).orElse(keys.size()) - read;
            List<KeyValue> page = keys.subList(read, read + Math.min(SIZE, inRange)).stream()
                    .map(key -> new KeyValue(key, NONE, 1, 1, 1, 0))
                    .toList();
            read += page.size();
            counted += inRange;
            width = width.after(page, inRange > SIZE, SIZE);
            Bytes start = inRange > SIZE ? KeyRange.key(keys.get(read - 1)).end() : end.orElse(rest.start());
            rest = new KeyRange(start, NONE);
        }
        return new Cost(requests, counted);
    }

    private static int position(List<Bytes> keys, Bytes key) {
        int found = Collections.binarySearch(keys, key);
        return found < 0 ? -found - 1 : found;
    }
}
