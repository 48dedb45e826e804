package dev.pinwheel.etcd.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.Bytes;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests that keys-only and count-only reads don't pass off what etcd omits or ignores as a result. */
class PartialReadsTest {
    private static final Bytes KEY = Bytes.utf8("k");

    @Test
    void keyOnlyEntry_hasNoLeaseId_butCanBeComparedAndPrinted() {
        KeyValue entry = KeyValue.keyOnly(KEY, 1, 2, 3);

        assertThatIllegalStateException().isThrownBy(entry::leaseId).withMessageContaining("without keysOnly()");
        assertThat(entry)
                .isEqualTo(KeyValue.keyOnly(KEY, 1, 2, 3))
                .hasSameHashCodeAs(KeyValue.keyOnly(KEY, 1, 2, 3))
                .isNotEqualTo(new KeyValue(KEY, Bytes.utf8(""), 1, 2, 3, 0));
        assertThat(entry.toString()).endsWith("createRevision=1, modRevision=2, version=3, leaseId=unknown]");
        assertThat(KeyValue.of("k", "").toString()).endsWith("leaseId=0]");
    }

    @Test
    void countOnly_withARevisionFilter_isRejectedInAnyOrder() {
        Get get = Get.prefix("jobs/");
        List<Supplier<Get>> combinations = List.of(
                () -> get.countOnly().modifiedBetween(1, 2),
                () -> get.countOnly().createdBetween(0, 2),
                () -> get.modifiedBetween(1, 2).countOnly(),
                () -> get.createdBetween(0, 2).countOnly());

        for (Supplier<Get> combination : combinations) {
            assertThatIllegalArgumentException().isThrownBy(combination::get).withMessageContaining("Use keysOnly()");
        }
    }
}
