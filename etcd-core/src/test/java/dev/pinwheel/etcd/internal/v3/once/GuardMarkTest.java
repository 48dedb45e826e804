package dev.pinwheel.etcd.internal.v3.once;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardMarkTest {

    /** These stored values must never change, because different client versions can share a cluster. */
    @ParameterizedTest
    @CsvSource({"c, MADE", "'', APPLIED", "0, APPLIED_OTHERWISE", "x, FENCED"})
    void value_isThatOfReleasedVersions(String value, GuardMark mark) {
        assertThat(mark.value()).isEqualTo(Bytes.utf8(value));
        assertThat(GuardMark.of(Bytes.utf8(value))).isEqualTo(mark);
    }
}
