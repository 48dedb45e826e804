package dev.pinwheel.etcd.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@link Get#after(String)} is accepted only in the order in which it cannot skip keys. */
class PagingOrderTest {
    private static final Get LOG = Get.prefix("log/");

    @ParameterizedTest
    @CsvSource({"KEY, DESCENDING", "MOD_REVISION, ASCENDING", "VALUE, DESCENDING"})
    void after_withAnotherSortOrder_isRejectedWhicheverComesFirst(SortKey key, SortOrder order) {
        Get sorted = LOG.sortBy(key, order).limit(3);
        Get laterPage = LOG.after("log/4").limit(3);
        String sortBy = "sortBy(" + key + ", " + order + ")";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> sorted.after("log/4"))
                .withMessageContaining(sortBy);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> laterPage.sortBy(key, order))
                .withMessageContaining(sortBy);
    }

    @Test
    void after_withTheDefaultOrderSpelledOut_isAccepted() {
        Get laterPage = LOG.after("log/4");

        assertThat(LOG.sortBy(SortKey.KEY, SortOrder.ASCENDING).after("log/4")).isEqualTo(laterPage);
        assertThat(laterPage.sortBy(SortKey.KEY, SortOrder.ASCENDING)).isEqualTo(laterPage);
    }
}
