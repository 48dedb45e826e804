package dev.pinwheel.etcd.tck.certification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RerunTest {

    @Test
    void wholeNumber_isTheSeed() {
        assertThat(Rerun.parseSeed("-9223372036854775808")).isEqualTo("-9223372036854775808");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "12x", "9223372036854775808"})
    void otherValue_isRefusedWithTheProperty(String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rerun.parseSeed(value))
                .withMessageStartingWith("etcd.tck.seed is \"" + value + "\"; give ");
    }
}
