package dev.pinwheel.etcd.embedded.state.v3;

import static dev.pinwheel.etcd.embedded.state.v3.TestStore.key;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests sorting, limits and errors in range requests. */
final class RangeTest {
    private final TestStore store = new TestStore();

    @BeforeEach
    void writeKeys() throws RequestException {
        store.execute(put("a", "3"));
        store.execute(put("c", "1"));
        store.execute(put("b", "2"));
        store.execute(put("c", "4"));
    }

    @ParameterizedTest
    @CsvSource({
        "KEY, NONE, 0, a b c",
        "KEY, NONE, 9223372036854775807, a b c",
        "KEY, DESCENDING, 2, c b",
        "VALUE, ASCENDING, 0, b a c",
        "MOD_REVISION, DESCENDING, 1, c",
        "CREATE_REVISION, ASCENDING, 0, a c b",
        // With sort order NONE, etcd still sorts by the target, but it applies the limit first.
        "CREATE_REVISION, NONE, 0, a c b",
        "CREATE_REVISION, NONE, 1, a",
        "VERSION, DESCENDING, 0, c a b"
    })
    void keys_areSortedAndLimited(SortTarget target, SortOrder order, long limit, String keys) throws RequestException {
        RangeResult result = store.execute(range(0, limit, target, order, false));

        assertThat(result.keyValues())
                .extracting(found -> found.key().toString())
                .containsExactly(keys.split(" "));
        assertThat(result.count()).isEqualTo(3);
        assertThat(result.more()).isEqualTo(keys.length() < 5);
    }

    @ParameterizedTest
    @CsvSource({"2, COMPACTED", "4, ", "6, FUTURE_REVISION"})
    void revision_mustExist(long revision, RequestError error) throws RequestException {
        store.execute(new Compaction(4));

        assertThat(store.refusal(range(revision, 0, SortTarget.KEY, SortOrder.NONE, false))
                        .orElse(null))
                .isEqualTo(error);
    }

    @ParameterizedTest
    @EnumSource
    void keysOnly_omitsLeaseSince3_7(EtcdVersion version) throws RequestException {
        TestStore versioned = new TestStore(version);
        versioned.execute(new LeaseGrant(7, 100));
        versioned.execute(put("a", 7));

        List<KeyValue> found = versioned
                .execute(range(0, 0, SortTarget.KEY, SortOrder.NONE, true))
                .keyValues();

        assertThat(found).extracting(KeyValue::lease).containsExactly(version == EtcdVersion.V3_7 ? 0L : 7L);
    }

    @Test
    void unknownSortOrder_isRefusedSince3_6() {
        Range unknown = range(0, 0, SortTarget.KEY, SortOrder.UNKNOWN, false);

        assertThat(new TestStore(EtcdVersion.V3_5).refusal(unknown)).isEmpty();
        assertThat(new TestStore(EtcdVersion.V3_6).refusal(unknown)).hasValue(RequestError.INVALID_SORT_OPTION);
    }

    private static Range range(long revision, long limit, SortTarget target, SortOrder order, boolean keysOnly) {
        return new Range(
                key("a"), key("d"), revision, limit, target, order, RevisionBounds.NONE, false, keysOnly, false);
    }
}
