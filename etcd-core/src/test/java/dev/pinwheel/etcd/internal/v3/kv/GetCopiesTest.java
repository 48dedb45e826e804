package dev.pinwheel.etcd.internal.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Options;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the code that lists the options of a {@link Get} by hand, and would ignore an option that it doesn't know. */
class GetCopiesTest {
    private static final Get PLAIN = Get.prefix("a");

    static Stream<Named<Get>> gets() {
        return Options.each(Get.class, () -> PLAIN, Set.of("after")); // "after" only changes the range.
    }

    static Stream<Named<Get>> scans() {
        return Options.each(
                Get.class, () -> PLAIN, Set.of("after", "countOnly", "sortBy")); // A scan rejects the last two.
    }

    @ParameterizedTest
    @MethodSource("scans")
    void scan_keepsEveryOption(Get get) {
        assertThat(ScanGets.withRange(get, get.range()))
                .withFailMessage("ScanGets must copy the option")
                .isEqualTo(get);
    }

    @ParameterizedTest
    @MethodSource("gets")
    void settingAnotherOption_keepsEveryOption(Get get) {
        assertThat(get.atRevision(get.revision()))
                .withFailMessage("the copy constructor of Get.Options must copy the option")
                .isEqualTo(get);
    }

    /** The other tests here rely on {@code equals}, so they would miss an option that it ignores. */
    @ParameterizedTest
    @MethodSource("gets")
    void equals_comparesEveryOption(Get get) {
        assertThat(get)
                .withFailMessage("Get.Options.values must include the option")
                .isNotEqualTo(PLAIN);
    }
}
