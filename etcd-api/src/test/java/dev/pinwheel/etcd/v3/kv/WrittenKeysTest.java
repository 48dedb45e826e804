package dev.pinwheel.etcd.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the check for puts of deleted keys in transactions with many deletes. */
class WrittenKeysTest {

    @Test
    void overlappingDeletes_rejectExactlyTheKeysThatTheyContain() {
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
            Txn txn = Txn.when().then(deletes);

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

        assertThat(txn.then(Put.keepValue("a")).thenBranch()).hasSize(4);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WrittenKeys.check(List.of(txn, Put.keepValue("b"))))
                .withMessageContaining("after deleting it");
    }

    /** Comparing every put with every delete would take over a minute, instead of a fraction of a second. */
    @ParameterizedTest
    @MethodSource("deletes")
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void hugeTransaction_isCheckedWithoutComparingEveryPair(Function<String, Operation> delete) {
        List<Operation> operations = new ArrayList<>();
        for (int i = 100_000; i < 200_000; i++) {
            operations.add(delete.apply("old/" + i));
            operations.add(Put.of("new/" + i, ""));
        }

        assertThat(Txn.when().then(operations).thenBranch()).hasSize(200_000);
    }

    static Stream<Named<Function<String, Operation>>> deletes() {
        return Stream.of(
                Named.of("keys", Delete::key),
                Named.of("prefixes", Delete::prefix),
                Named.of("open-ended ranges", WrittenKeysTest::from),
                Named.of("nested open-ended ranges", key -> Txn.when().then(from(key))));
    }

    private static Delete from(String start) {
        return Delete.range(new KeyRange(Bytes.utf8(start), Bytes.utf8("")));
    }

    private static Bytes letter(int index) {
        return Bytes.utf8(Character.toString('a' + index));
    }
}
