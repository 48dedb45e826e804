package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the {@code ETCDCTL_*} variables. {@code EnvironmentTest} in etcd-tests compares them with etcdctl. */
class EtcdctlVariablesTest {
    @Test
    void variables_configureTheClient() {
        assertThat(authorization(Map.of("ETCDCTL_USER", "ann:a:b"))).isEqualTo("Basic YW5uOmE6Yg==");
        assertThat(authorization(Map.of("ETCDCTL_USER", "ann", "ETCDCTL_PASSWORD", "a:b\n")))
                .isEqualTo("Basic YW5uOmE6Yg==");
        try (EtcdV2Client client = client(Map.of("ETCDCTL_ENDPOINTS", "b:2379, c"))) {
            assertThat(client.endpoints()).containsExactly(URI.create("http://b:2379"), URI.create("http://c:2379"));
        }
    }

    @Test
    void missingVariables_changeNothing() {
        try (EtcdV2Client client = client(Map.of("ETCDCTL_ENDPOINTS", "", "ETCDCTL_PASSWORD", "without a user"))) {
            assertThat(client.endpoints()).containsExactly(URI.create("http://a:2379"));
        }
        assertThatThrownBy(() -> EtcdV2Client.builder()
                        .transport(new ScriptedTransport())
                        .build())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("set ETCDCTL_ENDPOINTS");
    }

    @Test // E8
    void unusableVariable_isNamed() {
        assertRefused(
                Map.of("ETCDCTL_ENDPOINTS", "http//a:2379"),
                "ETCDCTL_ENDPOINTS: endpoint \"http//a:2379\" has no \"://\" after the scheme. Insert it before \"a:2379\"");
        assertRefused(
                Map.of("ETCDCTL_USER", "ann"), "ETCDCTL_USER: the password is missing. Set ETCDCTL_PASSWORD as well");
        assertRefused(
                Map.of("ETCDCTL_CERT", "client.pem"),
                "only one of ETCDCTL_CERT and ETCDCTL_KEY is set; a client certificate needs both");
        assertThatThrownBy(() -> client(Map.of("ETCDCTL_CACERT", "no-such-file.pem")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("ETCDCTL_CACERT: ")
                .hasMessageContaining("no-such-file.pem");
    }

    @Test
    void passwordWithoutUser_isIgnoredWithAWarning() {
        try (ClientLog log = new ClientLog()) {
            client(Map.of("ETCDCTL_ENDPOINTS", "b", "ETCDCTL_PASSWORD", "secret"))
                    .close();

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("ETCDCTL"))
                    .containsExactly(
                            "INFO fromEnvironment() uses ETCDCTL_ENDPOINTS",
                            "WARNING fromEnvironment() ignores ETCDCTL_PASSWORD, because ETCDCTL_USER is not"
                                    + " set. The client will use the credentials set in code, if any");
        }
    }

    @Test // E9
    void keyThatIsNoValidPath_isNotQuoted() {
        // The NUL character makes this an invalid path on every OS. On Windows, the newline alone would be enough.
        String key = "-----BEGIN PRIVATE KEY-----\nsecret\0";

        assertThatThrownBy(() -> client(Map.of("ETCDCTL_CERT", "client.pem", "ETCDCTL_KEY", key)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ETCDCTL_KEY")
                .hasMessageNotContaining("secret")
                .rootCause()
                .hasMessageNotContaining("secret");
    }

    private static void assertRefused(Map<String, String> environment, String message) {
        assertThatThrownBy(() -> client(environment))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    private static String authorization(Map<String, String> environment) {
        ScriptedTransport transport = new ScriptedTransport();
        transport.on("a", bar("get"));
        try (EtcdV2Client client = client(environment, transport)) {
            client.keys().get("/foo");
        }
        return transport.sent().get(0).headers().first("authorization").orElseThrow();
    }

    private static EtcdV2Client client(Map<String, String> environment) {
        return client(environment, new ScriptedTransport());
    }

    private static EtcdV2Client client(Map<String, String> environment, ScriptedTransport transport) {
        EtcdV2Client.Builder builder = clientOf(transport, "a");
        new EtcdctlVariables(environment).configure(builder, Optional.empty());
        return builder.build();
    }
}
