package dev.pinwheel.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BytesTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "é 🙂", "\0", "\uFFFD"})
    void utf8_anyText_comesBack(String text) {
        assertThat(Bytes.utf8(text).utf8()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\uD83D", "a\uDE42b", "a\uD83D\uD83D"})
    void utf8_unpairedSurrogate_isRefused(String text) {
        assertThatThrownBy(() -> Bytes.utf8(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unpaired surrogate at index 1");
    }

    @Test
    void utf8_binary_isRefusedAndShown() {
        Bytes binary = Bytes.of(new byte[] {'a', (byte) 0xff});
        assertThatThrownBy(binary::utf8)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("not valid UTF-8: 2 bytes 0x61ff. Read it as bytes instead");
    }

    @Test
    void arrays_areCopied() {
        byte[] array = {1, 2, 3};
        Bytes bytes = Bytes.of(array);
        array[0] = 9;
        bytes.toByteArray()[1] = 9;
        byte[] target = new byte[4];
        bytes.copyTo(target, 1);

        assertThat(target).containsExactly(0, 1, 2, 3);
        assertThat(Bytes.of(target, 1, 4)).isEqualTo(bytes).hasSameHashCodeAs(bytes);
        assertThatThrownBy(() -> Bytes.of(target, 1, 5)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void compareTo_sortsByUnsignedBytes() {
        assertThat(Bytes.utf8("é")).isGreaterThan(Bytes.utf8("z"));
        assertThat(Bytes.utf8("a")).isLessThan(Bytes.utf8("a\0"));
    }

    @Test
    void toString_isShortAndPrintable() {
        assertThat(Bytes.utf8("a: 1\nb: 2")).hasToString("\"a: 1.b: 2\"");
        assertThat(Bytes.utf8("x".repeat(1000)).toString()).hasSizeLessThan(210).endsWith("…\"");
        assertThat(Bytes.of(new byte[17])).hasToString("17 bytes 0x" + "00".repeat(16) + "…");
    }
}
