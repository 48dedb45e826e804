package dev.pinwheel.etcd.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the search for puts that follow open-ended deletes. */
class RewritesTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyOpenEndedDeletes_areCheckedWithoutComparingEveryPair(boolean isNested) {
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            Delete delete = Delete.range(new KeyRange(Bytes.utf8("old/" + i), Bytes.utf8("")));
            operations.add(isNested ? Txn.when().then(delete) : delete);
            operations.add(Put.of("new/" + i, ""));
        }
        AtomicInteger comparisons = new AtomicInteger();

        List<Put> rewrites = Rewrites.in(operations, (one, other) -> {
            comparisons.incrementAndGet();
            return one.compareTo(other);
        });

        assertThat(rewrites).isEmpty();
        assertThat(comparisons).hasValueBetween(2_000, 8_000);
    }
}
