package dev.pinwheel.etcd.embedded.state.v3;

import static dev.pinwheel.etcd.embedded.state.v3.TestStore.delete;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.key;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.put;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which transactions are rejected, and which state the operations inside a transaction see. */
final class TransactionTest {
    private final TestStore store = new TestStore();

    @ParameterizedTest
    @MethodSource
    void keyChangedTwice_isRefused(Transaction transaction) {
        assertThat(store.refusal(transaction)).hasValue(RequestError.DUPLICATE_KEY);
    }

    static Stream<Transaction> keyChangedTwice_isRefused() {
        return Stream.of(
                transaction(put("a", "1"), put("a", "2")),
                transaction(put("a", "1"), delete("a")),
                transaction(delete("a", "c"), put("b", "1")),
                transaction(put("a", "1"), transaction(put("a", "2"))),
                transaction(transaction(put("a", "1")), transaction(put("a", "2"))),
                transaction(transaction(delete("a")), put("a", "1")));
    }

    @ParameterizedTest
    @MethodSource
    void keysChangedOnce_areAccepted(Transaction transaction) {
        assertThat(store.refusal(transaction)).isEmpty();
    }

    static Stream<Transaction> keysChangedOnce_areAccepted() {
        return Stream.of(
                transaction(),
                transaction(delete("a"), delete("a")),
                transaction(put("c", "1"), delete("a", "c")),
                new Transaction(List.of(), List.of(put("a", "1")), List.of(put("a", "2"))),
                // These operations overlap, but etcd's duplicate key check misses open-ended ranges.
                transaction(put("b", "1"), delete("a", "\0")));
    }

    @ParameterizedTest
    @MethodSource
    void tooManyOperations_areRefused(Transaction transaction, boolean refused) {
        assertThat(store.refusal(transaction)
                        .filter(RequestError.TOO_MANY_OPERATIONS::equals)
                        .isPresent())
                .isEqualTo(refused);
    }

    static Stream<Arguments> tooManyOperations_areRefused() {
        Range read = Range.of(key("a"));
        List<TxnOperation<?>> most = Collections.nCopies(128, read);
        List<TxnOperation<?>> tooMany = Collections.nCopies(129, read);
        return Stream.of(
                arguments(new Transaction(List.of(), most, most), false),
                arguments(new Transaction(List.of(), tooMany, List.of()), true),
                arguments(new Transaction(List.of(), List.of(), tooMany), true),
                // The nested transaction uses one of the 128 allowed operations, so it may contain only 127.
                arguments(transaction(new Transaction(List.of(), most, List.of())), true));
    }

    @Test
    @Timeout(20)
    @Tag("slow")
    void manyChanges_areComparedQuickly() {
        List<TxnOperation<?>> changes = new ArrayList<>();
        for (int i = 0; i < 42 * 42 * 42; i++) {
            changes.add(i % 2 == 0 ? put("p" + i, "1") : delete("d" + i));
        }
        for (int level = 0; level < 2; level++) {
            List<TxnOperation<?>> nested = new ArrayList<>();
            for (int i = 0; i < changes.size(); i += 42) {
                nested.add(new Transaction(List.of(), changes.subList(i, i + 42), List.of()));
            }
            changes = nested;
        }
        assertThat(store.refusal(new Transaction(List.of(), changes, List.of())))
                .isEmpty();
    }

    @Test
    void negativeRevision_isCompactedOnlyInATransaction() throws RequestException {
        Range read = new Range(
                key("a"), Bytes.EMPTY, -1, 0, SortTarget.KEY, SortOrder.NONE, RevisionBounds.NONE, false, false, false);
        store.execute(put("a", "1"));
        assertThat(store.refusal(transaction(read))).isEmpty();
        store.execute(new Compaction(2));

        assertThat(store.execute(read).count()).isEqualTo(1);
        assertThat(store.refusal(transaction(read))).hasValue(RequestError.COMPACTED);
    }

    @Test
    void failedOperation_undoesTheOthers() throws RequestException {
        store.execute(put("a", "old"));

        assertThat(store.refusal(transaction(put("a", "new"), put("b", 4711)))).hasValue(RequestError.LEASE_NOT_FOUND);

        assertThat(store.contents(0)).containsExactly("a=old");
        assertThat(store.store().revision()).isEqualTo(2);
    }

    @Test
    void rangeComparison_detectsANewKeyButNoDeletion() throws RequestException {
        store.execute(transaction(put("a", "1"), put("b", "1")));
        long next = store.store().revision() + 1;
        Comparison isOld = new Comparison(
                key("a"), key("d"), Comparison.Target.MOD_REVISION, Comparison.Relation.LESS, next, Bytes.EMPTY);
        Transaction check = new Transaction(List.of(isOld), List.of(put("x", "old")), List.of(put("x", "new")));

        store.execute(transaction(delete("b"), put("d", "outside")));
        store.execute(check);
        assertThat(store.contents(0)).contains("x=old");

        store.execute(put("c", "1"));
        store.execute(check);
        assertThat(store.contents(0)).contains("x=new");
    }

    @Test
    void nestedComparison_seesTheStoreBeforeTheTransaction() throws RequestException {
        Comparison isMissing = new Comparison(
                key("a"), Bytes.EMPTY, Comparison.Target.VERSION, Comparison.Relation.EQUAL, 0, Bytes.EMPTY);
        Transaction nested =
                new Transaction(List.of(isMissing), List.of(put("b", "before")), List.of(put("b", "after")));

        TransactionResult result = store.execute(transaction(put("a", "1"), nested, Range.of(key("a"))));

        assertThat(store.contents(0)).containsExactly("a=1", "b=before");
        assertThat(result.results()).last().isInstanceOfSatisfying(RangeResult.class, read -> {
            assertThat(read.revision()).isEqualTo(2);
            assertThat(read.count()).isEqualTo(1);
        });
    }
}
