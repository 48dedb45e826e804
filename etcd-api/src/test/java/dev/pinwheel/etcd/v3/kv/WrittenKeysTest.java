package dev.pinwheel.etcd.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the check for puts of deleted keys in transactions with many deletes. */
class WrittenKeysTest {

    /** The first puts search the deletes linearly, and later ones search the merged ranges. */
    @ParameterizedTest
    @ValueSource(ints = {0, 130})
    void overlappingDeletes_rejectExactlyTheKeysThatTheyContain(int earlierPuts) {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            List<KeyRange> ranges = new ArrayList<>();
            List<Operation> deletes = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                int start = random.nextInt(12);
                KeyRange range = new KeyRange(letter(start), letter(start + random.nextInt(6)));
                ranges.add(range);
                deletes.add(
                        random.nextBoolean() ? Delete.range(range) : Txn.when().otherwise(Delete.range(range)));
            }
            Txn txn = Txn.when().then(deletes).then(puts(earlierPuts));

            for (int i = 0; i < 17; i++) {
                Bytes key = letter(i);
                boolean isRejected = catchThrowable(() -> WrittenKeys.check(List.of(txn, Put.of(key, key)))) != null;
                assertThat(isRejected)
                        .as("put of %s after deleting %s", key, ranges)
                        .isEqualTo(ranges.stream().anyMatch(range -> range.contains(key)));
            }
        }
    }

    @Test
    void severalOpenEndedDeletes_lowestStartApplies() {
        Txn txn = Txn.when().then(from("d"), Txn.when().then(from("b")).otherwise(from("c")), from("e"));

        assertThat(txn.then(Put.of("a", "")).thenBranch()).hasSize(4);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WrittenKeys.check(List.of(txn, Put.of("b", ""))))
                .withMessageContaining("both write and delete");
    }

    /** Comparing every put with every delete would take 100,000,000 comparisons. */
    @ParameterizedTest
    @MethodSource("deletes")
    void manyPutsAndDeletes_areCheckedWithoutComparingEveryPair(Function<String, Operation> delete) {
        List<Operation> operations = new ArrayList<>(puts(10_000));
        IntStream.range(0, 10_000).forEach(i -> operations.add(delete.apply("old/" + i + "/")));

        assertThat(comparisons(operations)).isBetween(10_000, 4_000_000);
    }

    /** Every call of then() repeats the check, so sorting the deletes would slow down a loop that adds them. */
    @ParameterizedTest
    @MethodSource("deletes")
    void manyDeletesAndOnePut_areCheckedWithoutSorting(Function<String, Operation> delete) {
        List<Operation> operations = new ArrayList<>(puts(1));
        IntStream.range(0, 2_000).forEach(i -> operations.add(delete.apply("old/" + i + "/")));

        assertThat(comparisons(operations)).isBetween(2_000, 4_000);
    }

    static Stream<Named<Function<String, Operation>>> deletes() {
        return Stream.of(
                Named.of("keys", Delete::key),
                Named.of("prefixes", Delete::prefix),
                Named.of("open-ended ranges", WrittenKeysTest::from),
                Named.of("nested prefixes", key -> Txn.when().then(Delete.prefix(key))));
    }

    private static int comparisons(List<Operation> branch) {
        AtomicInteger count = new AtomicInteger();
        WrittenKeys.of(branch, (one, other) -> {
            count.incrementAndGet();
            return one.compareTo(other);
        });
        return count.get();
    }

    /** Returns puts of keys that no test deletes. */
    private static List<Put> puts(int count) {
        return IntStream.range(0, count).mapToObj(i -> Put.of("0/" + i, "")).toList();
    }

    private static Delete from(String start) {
        return Delete.range(new KeyRange(Bytes.utf8(start), Bytes.utf8("")));
    }

    private static Bytes letter(int index) {
        return Bytes.utf8(Character.toString('a' + index));
    }
}
