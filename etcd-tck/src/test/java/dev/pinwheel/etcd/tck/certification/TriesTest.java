package dev.pinwheel.etcd.tck.certification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TriesTest {

    @Test
    void positiveNumber_isTheNumberOfSamples() {
        assertThat(Tries.parse("300")).isEqualTo(300);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "many", "9999999999"})
    void otherValue_isRefusedWithTheProperty(String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Tries.parse(value))
                .withMessageStartingWith("etcd.tck.tries is \"" + value + "\"; give ");
    }
}
