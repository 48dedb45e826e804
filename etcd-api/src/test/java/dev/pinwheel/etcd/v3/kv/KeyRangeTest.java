package dev.pinwheel.etcd.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class KeyRangeTest {

    @Test
    void key_hasOnlyThatKey() {
        KeyRange range = KeyRange.key("a");
        assertThat(range.isSingleKey()).isTrue();
        assertThat(range.contains(Bytes.utf8("a"))).isTrue();
        assertThat(range.contains(Bytes.utf8("a\0"))).isFalse();
        assertThat(range).hasToString("\"a\"");
    }

    @Test
    void prefix_endsAfterTheLastKeyThatStartsLikeIt() {
        assertThat(KeyRange.prefix("a/"))
                .isEqualTo(KeyRange.between("a/", "a0"))
                .hasToString("[\"a/\", \"a0\")");
        assertThat(KeyRange.prefix(bytes('a', 0xff, 0xff)).end()).isEqualTo(Bytes.utf8("b"));
        assertThat(KeyRange.prefix(bytes(0xff)).end()).isEqualTo(Bytes.utf8(""));
        assertThat(KeyRange.prefix(bytes(0xff)).contains(bytes(0xff, 0xff))).isTrue();
    }

    @Test
    void all_hasEveryPossibleKey() {
        assertThat(KeyRange.all().contains(Bytes.utf8("\0"))).isTrue();
        assertThat(KeyRange.all()).hasToString("all keys");
        assertThat(KeyRange.all().contains(bytes(0xff, 0xff))).isTrue();
        assertThat(KeyRange.all().isSingleKey()).isFalse();
    }

    @Test
    void unusableRange_isRefusedWithAFix() {
        assertRefused(() -> KeyRange.key(""), "key or prefix must not be empty");
        assertRefused(() -> KeyRange.prefix(""), "KeyRange.all()");
        assertRefused(() -> KeyRange.between("b", "a"), "end \"a\" is before start \"b\"");
        assertRefused(() -> KeyRange.between("a", ""), "end must not be empty");
        // etcd would interpret this range as "all keys", so a delete would remove everything.
        assertRefused(() -> KeyRange.between("\0", "\0"), "the range would be empty");
    }

    @Test
    void after_narrowsTheRange() {
        Get users = Get.prefix("b/");
        assertThat(users.after("a")).isEqualTo(users);
        assertThat(users.after("b/1").range()).isEqualTo(new KeyRange(Bytes.utf8("b/1\0"), Bytes.utf8("b0")));
        assertThat(users.after("c").range().contains(Bytes.utf8("c"))).isFalse();
        assertThat(Get.key("a").after("a").range().contains(Bytes.utf8("a"))).isFalse();
        assertThat(Get.range(KeyRange.all()).after("a").range().contains(Bytes.utf8("b")))
                .isTrue();
    }

    private static void assertRefused(Supplier<?> call, String fix) {
        assertThatThrownBy(call::get)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(fix);
    }

    private static Bytes bytes(int... bytes) {
        byte[] array = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            array[i] = (byte) bytes[i];
        }
        return Bytes.of(array);
    }
}
