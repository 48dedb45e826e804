package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a client and etcdctl can connect with the same environment variables. */
@Tag("real-etcd")
@Tag("programs")
class EnvironmentTest {

    @Test
    void client_usesTheVariablesOfEtcdctl(@TempDir Path dir) throws Exception {
        try (RealEtcdCommand etcd =
                RealEtcdCommand.start(V3Clients.VERSION, "--tls", dir.toString(), "--client-cert-auth", "--auth")) {
            Map<String, String> variables = Map.of(
                    "ETCDCTL_ENDPOINTS", etcd.endpoints().get(0).getAuthority(),
                    "ETCDCTL_CACERT", dir.resolve("ca.pem").toString(),
                    "ETCDCTL_CERT", dir.resolve("client.pem").toString(),
                    "ETCDCTL_KEY", dir.resolve("client-key.pem").toString(),
                    "ETCDCTL_USER", "root:root");

            String etcdctl = Programs.require("etcdctl", V3Clients.VERSION);
            ChildJvm client = ChildJvm.of(EnvironmentTest.class).options("-Detcd.v3.transport=" + V3Clients.TRANSPORT);
            String written = output(variables, new ProcessBuilder(etcdctl, "put", "greeting", "hello"));
            String read = output(variables, client.command());

            assertThat(written).contains("OK");
            assertThat(read)
                    .contains("value: hello")
                    .contains("fromEnvironment() uses ETCDCTL_ENDPOINTS, ETCDCTL_USER, ETCDCTL_CACERT, ETCDCTL_CERT,"
                            + " ETCDCTL_KEY" + System.lineSeparator())
                    .doesNotContain("root:root");
        }
    }

    /** Runs in a child JVM, and reads the key with a client that is configured from environment variables. */
    public static void main(String... none) {
        try (EtcdClient client = V3Clients.builder().fromEnvironment().build()) {
            System.out.println(
                    "value: " + client.kv().get("greeting").orElseThrow().value());
        }
    }

    private static String output(Map<String, String> variables, ProcessBuilder command) {
        Programs.withoutEtcdVariables(command).environment().putAll(variables);
        return ChildProcess.run(command).all();
    }
}
