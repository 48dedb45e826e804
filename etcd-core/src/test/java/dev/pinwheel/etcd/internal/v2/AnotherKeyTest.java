package dev.pinwheel.etcd.internal.v2;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the client rejects a response for the wrong key (E12). This can happen if a server sends an extra response
 * on a reused connection.
 */
class AnotherKeyTest {
    private final ScriptedTransport transport = new ScriptedTransport();
    private final EtcdV2Client client = clientOf(transport, "a").build();
    private final KeysApi keys = client.keys();

    @AfterEach
    void close() {
        client.close();
    }

    @ParameterizedTest
    @CsvSource({
        "/b, /a",
        "/b, /b/c",
        "/b, /",
        "/b, /bb",
        "/, /a",
        "/b/c, /b",
        "/a b, /a%20b",
    })
    void responseForAnotherKey_isInvalid(String asked, String found) {
        transport.on("a", node("get", found));

        assertInvalid(() -> keys.get(asked), found, asked);
        assertInvalid(() -> keys.get(asked, GetOptions.quorum()), found, asked);
        assertInvalid(() -> keys.set(asked, "x"), found, asked);
        assertInvalid(() -> keys.delete(asked), found, asked);
    }

    @ParameterizedTest
    @CsvSource({"/b, /b", "//b//c, /b/c", "b/, /b", "/_b, /_b", "/, ''"})
    void keyInEtcdsForm_isAccepted(String asked, String found) {
        transport.on(
                "a", found.isEmpty() ? etcd(200, "{\"action\":\"get\",\"node\":{\"dir\":true}}") : node("get", found));

        assertThat(keys.get(asked).node().key()).isEqualTo(found.isEmpty() ? "/" : found);
    }

    @Test
    void createInOrder_returnsAKeyBelowTheDirectory() {
        transport.on("a", node("create", "/q/00000000000000000007"));

        assertThat(keys.createInOrder("/q", "x").node().key()).startsWith("/q/");
        assertInvalid(() -> keys.createInOrder("/p", "x"), "/q/00000000000000000007", "/p");
        transport.on("a", node("create", "/q"));
        assertInvalid(() -> keys.createInOrder("/q", "x"), "/q", "/q");
    }

    @Test
    void listingWithAForeignKey_isInvalid() {
        String child = "{\"key\":\"/other/x\",\"value\":\"\",\"modifiedIndex\":7,\"createdIndex\":7}";
        transport.on(
                "a",
                etcd(
                        200,
                        "{\"action\":\"get\",\"node\":{\"key\":\"/d\",\"dir\":true,\"nodes\":[" + child
                                + "],\"modifiedIndex\":7,\"createdIndex\":7}}"));

        assertInvalid(() -> keys.get("/d"), "/other/x", "/d");
    }

    @Test
    void namespace_keyIsCheckedWithIt() {
        transport.on("a", node("get", "/app/foo"));

        assertThat(keys.namespace("/app").get("/foo").node().key()).isEqualTo("/foo");
        assertThat(client.keysAt("/proxied/v2/keys/app").get("/foo").node().key())
                .isEqualTo("/foo");
        assertThat(client.keysAt("/proxied/v2/keys").get("/app/foo").node().key())
                .isEqualTo("/app/foo");
        transport.on("a", node("get", "/foo"));
        assertInvalid(() -> keys.namespace("/app").get("/foo"), "/foo", "/app/foo");
    }

    @Test
    void refusalForAnotherKey_isInvalid() {
        transport.on("a", notFound("/a"));

        assertInvalid(() -> keys.get("/b"), "/a", "/b");
        assertThatThrownBy(() -> keys.get("/a/b/c"))
                .as("the first path that is missing")
                .isInstanceOf(KeysException.class);
    }

    private static void assertInvalid(ThrowingCallable call, String found, String asked) {
        assertThatThrownBy(call)
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContaining("with the key " + found + " instead of " + asked);
    }

    private static ScriptedTransport.Reaction notFound(String path) {
        return etcd(404, "{\"errorCode\":100,\"message\":\"Key not found\",\"cause\":\"" + path + "\",\"index\":7}");
    }

    private static ScriptedTransport.Reaction node(String action, String key) {
        return etcd(
                200,
                "{\"action\":\"" + action + "\",\"node\":{\"key\":\"" + key
                        + "\",\"value\":\"v\",\"modifiedIndex\":7,\"createdIndex\":7}}");
    }
}
