package dev.pinwheel.etcd.internal.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests listing the direct children of a prefix (K5.1). A sorted list stands in for etcd, and tracks how many keys etcd
 * would have to count and send.
 */
class ChildSearchTest {
    private static final Header HEADER = Header.of(1, 1, 1, 1);

    private record Listing(List<String> names, int requests, long sent, long counted) {}

    private static Listing list(Stream<String> below) {
        List<Bytes> keys =
                below.map(key -> Bytes.utf8("p/" + key)).distinct().sorted().toList();
        ChildSearch search = new ChildSearch(Bytes.utf8("p/"), List.of(KeyRange.between("p/\0", "p0")));
        int requests = 0;
        long sent = 0;
        long counted = 0;
        for (List<Get> reads = search.next(128); !reads.isEmpty(); reads = search.next(128)) {
            requests++;
            for (Get read : reads) {
                List<Bytes> all = keys.subList(
                        indexOf(keys, read.range().start()),
                        indexOf(keys, read.range().end()));
                List<KeyValue> entries = all.stream()
                        .limit(read.limit())
                        .map(key -> KeyValue.of(key.utf8(), ""))
                        .toList();
                sent += entries.size();
                counted += all.size();
                search.found(new Get.Result(HEADER, entries, all.size(), all.size() > entries.size(), 1));
            }
        }
        return new Listing(search.names(), requests, sent, counted);
    }

    private static int indexOf(List<Bytes> keys, Bytes key) {
        int found = Collections.binarySearch(keys, key);
        return found < 0 ? -found - 1 : found;
    }

    private static Listing tree(int children, int keysOfEach, IntFunction<String> name) {
        return list(IntStream.range(0, children)
                .mapToObj(name)
                .flatMap(child -> IntStream.range(0, keysOfEach).mapToObj(key -> child + "/" + key)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 98, 99, 100, 101, 500})
    void nameBetweenAKeyAndItsSubtree_isFound(int keysBefore) {
        Stream<String> before = IntStream.range(0, keysBefore).mapToObj(i -> "0/" + i);

        assertThat(list(Stream.concat(before, Stream.of("a", "a-b", "a-b/y", "a/x", "a0")))
                        .names())
                .containsExactly("0", "a", "a-b", "a0");
    }

    @Test
    void anyKeys_giveTheirFirstParts() {
        List<String> letters = List.of("/", "/", "a", "b", "-", ".", "0", "\0", "~", "\u007f", "é", "\uffff");
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int kinds = 3 + random.nextInt(letters.size() - 2);
            String shared = "x".repeat(seed % 4 == 0 ? random.nextInt(200) : 0);
            List<String> keys = Stream.generate(() -> shared
                            + random.ints(1 + random.nextInt(8), 0, kinds)
                                    .mapToObj(letters::get)
                                    .collect(Collectors.joining()))
                    .limit(random.nextInt(1000))
                    .toList();

            assertThat(list(keys.stream()).names())
                    .as("seed %d", seed)
                    .isEqualTo(keys.stream()
                            .map(key -> key.split("/", -1)[0])
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    @Test
    void largerSubtrees_costNoMoreKeysOrRequests() {
        Listing small = tree(30, 200, i -> "table" + i);
        Listing large = tree(30, 4000, i -> "table" + i);

        assertThat(large.names()).hasSize(30);
        assertThat(large.sent()).isEqualTo(small.sent()).isLessThanOrEqualTo(100 + 2 * 30);
        assertThat(large.requests()).isEqualTo(small.requests());
    }

    /**
     * A naive search would query the whole remaining range for each child. That would take 2,000 requests, and etcd
     * would count each key about 1,000 times.
     */
    @ParameterizedTest
    @ValueSource(strings = {"numbers", "padded", "random"})
    void manyChildren_areCountedFewTimesInFewRequests(String kind) {
        Random random = new Random(1);
        Listing listing = tree(2000, 20, i -> switch (kind) {
            case "numbers" -> Integer.toString(i);
            case "padded" -> "com.example.shop.instance-%010d".formatted(i);
            default -> new UUID(random.nextLong(), random.nextLong()).toString();
        });

        assertThat(listing.names()).hasSize(2000);
        assertThat(listing.counted()).isLessThan(20L * 2000 * 20);
        assertThat(listing.requests()).isLessThan(150);
        assertThat(listing.sent()).isLessThan(5L * 2000);
    }

    @Test
    void serverThatRepeatsItsResponse_endsTheSearch() {
        ChildSearch search = new ChildSearch(Bytes.utf8("p/"), List.of(KeyRange.between("p/\0", "p0")));
        Get.Result same = new Get.Result(HEADER, List.of(KeyValue.of("p/a/x", ""), KeyValue.of("q", "")), 999, true, 1);
        for (int i = 0; i < 100 && !search.next(1).isEmpty(); i++) {
            search.found(same);
        }

        assertThat(search.next(1)).isEmpty();
        assertThat(search.names()).containsExactly("a");
    }
}
