package dev.pinwheel.etcd.internal.v2.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.v2.nodes.RequestedKey.Match;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySpaceTest {
    private static final KeySpace APP = KeySpace.ALL.below("/app");

    @ParameterizedTest
    @CsvSource({"/foo, /foo", "foo, /foo", "//foo//bar/, /foo/bar", "/, /", "//, /"})
    void responses_areComparedWithTheKeyAsEtcdWritesIt(String given, String written) {
        assertThat(KeySpace.ALL.asked(given, Match.SAME).key()).isEqualTo(written);
    }

    @ParameterizedTest
    @CsvSource({"/foo, /v2/keys/app/foo", "foo, /v2/keys/app/foo", "/, /v2/keys/app", "/a b/, /v2/keys/app/a%20b/"})
    void namespace_isAddedToKeys(String key, String path) {
        assertThat(APP.pathOf(key)).isEqualTo(path);
    }

    @ParameterizedTest
    @CsvSource({"/app/foo, /foo", "/app, /", "/apple, /apple", "/other, /other", "/app/app/x, /app/x"})
    void namespace_isRemovedFromTheKeysOfNodes(String key, String shown) {
        assertThat(APP.shown(key)).isEqualTo(shown);
    }

    @Test
    void namespaces_canBeNested() {
        assertThat(APP.below("sub/").pathOf("/foo")).isEqualTo("/v2/keys/app/sub/foo");
        assertThat(KeySpace.ALL.below("/")).isEqualTo(KeySpace.ALL);
    }

    @Test // E6
    void namespaceWithDotSegments_isRefused() {
        assertThatThrownBy(() -> KeySpace.ALL.below("/a/../b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("namespace \"/a/../b\"");
        assertThatThrownBy(() -> KeySpace.ALL.below(" ")).hasMessageContaining("namespace must not be blank");
    }

    @Test
    void keysAtAnotherPath_useThatPath() {
        assertThat(KeySpace.at("/proxied/v2/keys/").pathOf("/foo")).isEqualTo("/proxied/v2/keys/foo");
        assertThat(KeySpace.at("/proxied/v2/keys/app/"))
                .isEqualTo(KeySpace.at("/proxied/v2/keys").below("/app"));
        assertThatThrownBy(() -> KeySpace.at("v2/keys")).hasMessageContaining("path must be absolute");
    }
}
