package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.redirect;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
    private static final Credentials ROOT = new Credentials("root", "pässword");
    private static final String PROOF = "Basic cm9vdDpww6Rzc3dvcmQ=";
    private static final Credentials OLD = new Credentials("root", "old");
    private static final String OLD_PROOF = "Basic cm9vdDpvbGQ=";
    private static final Reaction UNAUTHORIZED = WatchScripts.refused(401, 110, 0);
    private static final WatchOptions FROM_EIGHT = WatchOptions.after(7);

    private final ScriptedTransport transport = new ScriptedTransport();
    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void everyEndpointOfTheRing_getsTheCredentials() {
        transport.on("a", refuse()).on("b", bar("get"));
        try (EtcdV2Client client = client("a", "b")) {
            client.keys().get("/foo");
        }
        assertThat(proofs()).containsExactly(Optional.of(PROOF), Optional.of(PROOF));
    }

    @Test // F10
    void redirectToAnotherEndpoint_keepsCredentials() {
        transport.on("a", redirect(307, "http://b:2379/v2/keys/foo")).on("b", bar("get"));
        try (EtcdV2Client client = client("a", "b")) {
            client.keys().get("/foo");
        }
        assertThat(proofs()).containsExactly(Optional.of(PROOF), Optional.of(PROOF));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"http://evil:2379/v2/keys/foo", "http://a:9999/v2/keys/foo", "https://a:2379/v2/keys/foo"
            }) // F10
    void redirectToAnotherServer_dropsCredentials(String elsewhere) {
        transport.on("a", redirect(307, elsewhere), bar("get")).on("evil", bar("get"));
        try (EtcdV2Client client = client("a")) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
        assertThat(proofs()).containsExactly(Optional.of(PROOF), Optional.empty());
    }

    @Test // C8
    void questionsToAWrongServer_haveNoCredentials() {
        transport.on("a", text(404, "text/plain", "404 page not found\n"));
        try (EtcdV2Client client = client("a")) {
            assertThatThrownBy(() -> client.keys().get("/foo")).isInstanceOf(InvalidResponseException.class);
        }
        assertThat(proofs()).containsExactly(Optional.of(PROOF), Optional.empty(), Optional.empty());
    }

    @Test // E9
    void secrets_areNotShown() {
        transport.on("a", refuse());
        try (EtcdV2Client client = client("a")) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .isInstanceOf(ClusterException.class)
                    .message()
                    .doesNotContain("pässword", "cm9vd");
        }
        assertThat(ROOT).hasToString("Credentials[root, password not shown]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:b"}) // E6
    void unusableUserName_isRefused(String name) {
        assertThatThrownBy(() -> clientOf(transport, "a").credentials(name, "secret"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("userName")
                .message()
                .doesNotContain("secret");
    }

    @Test // K4.6
    void refusal_withNewCredentials_isRepeatedWithThem() {
        transport.on("a", UNAUTHORIZED, bar("set"));
        List<String> commands = new CopyOnWriteArrayList<>();
        try (EtcdV2Client client =
                supplied(OLD, ROOT).curlListener(commands::add).build()) {
            assertThat(asked).hasValue(1);
            client.keys().set("/foo", "bar");
            client.keys().set("/foo", "bar");
        }
        assertThat(asked).hasValue(2);
        assertThat(proofs()).containsExactly(Optional.of(OLD_PROOF), Optional.of(PROOF), Optional.of(PROOF));
        assertThat(commands).hasSize(3).noneMatch(command -> command.contains("cm9vd"));
    }

    @Test // K4.6
    void refusal_withSameCredentials_isTheResult() {
        transport.on("a", UNAUTHORIZED);
        try (EtcdV2Client fixed = client("a");
                EtcdV2Client supplied = supplied(ROOT).build()) {
            for (EtcdV2Client client : List.of(fixed, supplied)) {
                assertThatThrownBy(() -> client.keys().get("/foo")).isInstanceOf(KeysException.class);
                try (Watcher watcher = client.keys().watcher("/foo", FROM_EIGHT)) {
                    assertThatThrownBy(watcher::next).isInstanceOf(KeysException.class);
                }
            }
        }
        assertThat(proofs()).hasSize(4);
    }

    @Test // K4.6
    void watch_outlastsAFailingSupplierAndANewPassword() {
        transport.onAny(request -> request.headers().first("Authorization").equals(Optional.of(PROOF))
                ? WatchScripts.endless(request)
                : UNAUTHORIZED);
        try (EtcdV2Client client = supplied(OLD, null, null, ROOT).build();
                Watcher watcher = client.keys().watcher("/foo", FROM_EIGHT)) {
            assertThat(watcher.next().index()).isEqualTo(8);
        }
        assertThat(asked).hasValue(4);
    }

    @Test // K4.6, E9
    void supplierThatFailsInBuild_failsCallsWithoutFallingBackToGuest() {
        transport.on("a", UNAUTHORIZED, UNAUTHORIZED, bar("get"));
        try (EtcdV2Client client =
                supplied(null, new Credentials("root:secret", ""), ROOT).build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .isInstanceOf(ClusterException.class)
                    .cause()
                    .hasMessageContaining("colon")
                    .hasMessageNotContaining("secret");
            client.keys().get("/foo");
        }
        assertThat(proofs()).map(Optional::orElseThrow).containsExactly("not-logged-in", "not-logged-in", PROOF);
    }

    @Test // K4.6
    void supplierThatJoinsAFailedFuture_showsTheRealCause() {
        transport.on("a", UNAUTHORIZED);
        IOException sealed = new IOException("the vault is sealed");
        CompletableFuture<Credentials> fetched = CompletableFuture.failedFuture(sealed);
        try (EtcdV2Client client =
                clientOf(transport, "a").credentialsFrom(fetched::join).build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .hasMessageContaining("supplier failed with java.io.IOException")
                    .cause()
                    .isSameAs(sealed);
        }
    }

    /** Configures a credentials supplier that returns these results in order, and then repeats the last one. */
    @SuppressWarnings("NullAway") // A null result simulates a failing supplier.
    private EtcdV2Client.Builder supplied(@Nullable Credentials... results) {
        return clientOf(transport, "a")
                .credentialsFrom(() -> results[Math.min(asked.getAndIncrement(), results.length - 1)]);
    }

    private EtcdV2Client client(String... hosts) {
        return clientOf(transport, hosts).credentials(ROOT).build();
    }

    private List<Optional<String>> proofs() {
        return transport.sent().stream()
                .map(HttpRequest::headers)
                .map(headers -> headers.first("Authorization"))
                .toList();
    }
}
