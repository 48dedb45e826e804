package dev.pinwheel.etcd.tests.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import dev.pinwheel.etcd.testing.Relay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Drops real packets, to check that the kernel does not deliver an abandoned write later (F19.6). The clients and the
 * server run in two new network namespaces, which are linked only to each other and vanish with their processes.
 */
@Tag("programs")
class DroppedPacketsTest {
    // The server has two addresses. Only packets sent to this one are dropped.
    private static final String LOSSY = "192.0.2.2";
    private static final String RELIABLE = "192.0.2.3";

    @Test
    void abandonedWrite_afterTheNetworkHeals_doesNotOverwriteANewerOne() throws Exception {
        try {
            shell("unshare --map-root-user --net ip link add type veth");
        } catch (IOException unavailable) {
            // bin/test reports skip messages that start with "Missing program".
            abort("Missing program: unshare and ip, with permission to create network namespaces ("
                    + unavailable.getMessage() + ")");
        }
        ChildProcess.run(inNewNamespace(Clients.class));
    }

    /**
     * The server process. It prints its port, waits for a line on stdin, configures the network link, and runs until
     * stdin is closed.
     */
    static final class Server {
        private Server() {}

        public static void main(String... arguments) throws Exception {
            enableLoopback();
            try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
                    Relay relay = new Relay("0.0.0.0", 0)) {
                relay.sendTo(etcd.endpoints().get(0));
                System.out.println(relay.port());
                System.in.read();
                shell("ip address add " + LOSSY + "/24 dev server && ip address add " + RELIABLE + "/24 dev server");
                shell("ip link set server up");
                System.out.println("ready");
                System.in.read();
            }
        }
    }

    static final class Clients {
        private Clients() {}

        public static void main(String... arguments) throws Exception {
            enableLoopback();
            Process server = inNewNamespace(Server.class).start();

            String port = server.inputReader(UTF_8).readLine();
            assertUnreachable(LOSSY + ":" + port, RELIABLE + ":" + port);
            shell("ip link add client up type veth peer name server netns " + server.pid());
            shell("ip address add 192.0.2.1/24 dev client");
            server.getOutputStream().write('\n');
            server.getOutputStream().flush();
            assertThat(server.inputReader(UTF_8).readLine()).isEqualTo("ready");

            writeAcrossOutage(connect(LOSSY + ":" + port), connect(RELIABLE + ":" + port));
        }

        /** Checks that every transport reports "Network is unreachable" before the link is created. */
        private static void assertUnreachable(String... endpoints) {
            for (String kind : KeyClient.KINDS) {
                try (KeyClient client = KeyClient.of(kind, builder -> builder.endpoints(endpoints))) {
                    assertThatThrownBy(client::get).as(kind).hasMessageContaining("Network is unreachable");
                }
            }
        }

        private static void writeAcrossOutage(List<KeyClient> cutOff, List<KeyClient> others) throws Exception {
            // Drop packets by sending them to the wrong MAC address, which the server's kernel ignores.
            shell("ip neighbour replace " + LOSSY + " lladdr 02:00:00:00:00:01 dev client");
            inParallel(
                    cutOff,
                    client -> assertThatThrownBy(() -> client.put("old", Duration.ofSeconds(2)))
                            .hasMessageContaining("UNKNOWN"));
            others.forEach(client -> client.put("new"));
            Thread.sleep(2000); // Continue the outage until the clients have had time to reset their connections.

            shell("ip neighbour delete " + LOSSY + " dev client");
            await("the kernel has nothing left to retransmit")
                    .atMost(Duration.ofMinutes(1))
                    .during(Duration.ofMillis(300))
                    .until(() -> !shell("ss -Htni dst " + LOSSY).contains("backoff:"));

            assertThat(cutOff)
                    .extracting(KeyClient::get)
                    .as("the values of %s", KeyClient.KINDS)
                    .containsOnly("new");
        }

        private static List<KeyClient> connect(String endpoint) {
            List<KeyClient> clients = KeyClient.KINDS.stream()
                    .map(kind -> KeyClient.of(kind, builder -> builder.endpoints(endpoint)))
                    .toList();
            clients.forEach(client -> client.put("first"));
            // Make sure that every client is connected, in case a slow first write made it drop its connection.
            clients.forEach(KeyClient::get);
            return clients;
        }

        private static void inParallel(List<KeyClient> clients, Consumer<KeyClient> action) {
            clients.stream()
                    .map(client ->
                            CompletableFuture.runAsync(() -> action.accept(client), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void enableLoopback() throws IOException, InterruptedException {
        assertThat(shell("ip link show up"))
                .as("this program must run in a new network namespace")
                .isEmpty();
        shell("ip link set lo up");
    }

    private static ProcessBuilder inNewNamespace(Class<?> program) {
        ProcessBuilder java = ChildJvm.of(program).options("-XX:-UsePerfData").command();
        java.command().addAll(0, List.of("unshare", "--map-root-user", "--net"));
        return java;
    }

    private static String shell(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin; " + command)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IOException(output);
        }
        return output;
    }
}
