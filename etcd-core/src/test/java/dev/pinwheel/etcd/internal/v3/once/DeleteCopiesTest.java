package dev.pinwheel.etcd.internal.v3.once;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.internal.v3.kv.GuardKeys;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.testing.Options;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An exactly-once write splits a {@link Delete} around the guard keys, so it would drop an option that it doesn't know.
 */
class DeleteCopiesTest {

    static Stream<Named<Delete>> deletes() {
        return Options.each(Delete.class, () -> Delete.range(KeyRange.all()), Set.of());
    }

    @ParameterizedTest
    @MethodSource("deletes")
    void splitDelete_keepsEveryOption(Delete delete) {
        DeletedRanges ranges = new DeletedRanges(new GuardKeys(Bytes.utf8("guards/")), Namespace.NONE);

        assertThat(ranges.without(Txn.when().then(delete)).thenBranch())
                .hasSize(2)
                .allSatisfy(part -> assertThat(part)
                        .as("DeletedRanges.parts must copy the option")
                        .usingRecursiveComparison()
                        .ignoringFieldsOfTypes(KeyRange.class)
                        .isEqualTo(delete));
    }
}
