package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a single DNS name that resolves to all members, like a Kubernetes headless service. The server certificate is
 * valid only for that name (F18).
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one address on loopback")
@Tag("programs")
class HeadlessNameTest {
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create();

    @Test
    @Tag("real-time")
    void nameWithThreeAddresses_isAsGoodAsThreeEndpoints(@TempDir Path dir) throws Exception {
        ChildJvm.of(HeadlessNameTest.class)
                .options(
                        "-XX:+UseSerialGC",
                        "-Djdk.net.hosts.file=" + Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n"),
                        "-Dsun.net.inetaddr.ttl=0",
                        "-DexcludedGroups=" + System.getProperty("excludedGroups", ""))
                .run();
    }

    /** Runs in a child JVM with its own hosts file, and tests all transports in parallel. */
    public static void main(String... none) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Callable<String>> checks = V3Clients.TRANSPORTS.stream()
                .<Callable<String>>map(transport -> () -> check(transport))
                .toList();
        List<Future<String>> results = threads.invokeAll(checks);
        threads.shutdown();
        for (Future<String> result : results) {
            System.out.println(result.get() + " has passed");
        }
    }

    private static String check(String transport) throws IOException {
        String name = transport + ".etcd.test";
        ServerTls tls = new ServerTls(
                AUTHORITY.serverContext(AUTHORITY.issue(CertificateSpec.server(name))), ServerTls.ClientAuth.NONE);
        try (EmbeddedEtcd etcd = EmbeddedEtcd.builder().members(3).tls(tls).start();
                Relay first = new Relay("127.0.0.2", 0);
                Relay second = new Relay("127.0.0.3", first.port());
                Relay third = new Relay("127.0.0.4", first.port());
                Relay added = new Relay("127.0.0.5", first.port())) {
            List<URI> members = etcd.endpoints();
            URI endpoint = URI.create("https://" + name + ":" + first.port());
            publish(name + " other." + name, "127.0.0.2", "127.0.0.3", "127.0.0.4");
            etcd.members().get(2).becomeLeader();
            first.sendTo(members.get(0));
            try (EtcdClient client = client(transport, endpoint, trusting());
                    EtcdClient direct =
                            client(transport, members.get(2), trusting().withServerName(name))) {
                Application application = Application.start(client);

                second.sendTo(members.get(1));
                third.sendTo(members.get(2));
                assertOtherNameIsRefused(transport, URI.create("https://other." + endpoint.getAuthority()));
                etcd.members().get(0).pause();
                application.assertCarriesOn(direct);
                assertThat(client.endpoints()).containsExactly(endpoint);
                eventually().until(() -> client.health().isWhole());
                assertThat(client.health().endpoints()).hasSize(1);
                assertThat(client.clientStats().endpoints()).isOne();
                assertThat(client.clientStats().suspects()).isZero();

                added.sendTo(members.get(2));
                publish(name, "127.0.0.5");
                List.of(first, second, third).forEach(Relay::close);
                application.assertCarriesOn(direct);
            }
        }
        return transport;
    }

    private static void assertOtherNameIsRefused(String transport, URI other) {
        try (EtcdClient client = client(transport, other, trusting())) {
            eventually()
                    .untilAsserted(() -> assertThatThrownBy(() -> client.kv().get("k"))
                            .hasMessageContaining("certificate is not valid for the host " + other.getHost()));
        }
    }

    private static synchronized void publish(String names, String... addresses) throws IOException {
        Files.write(
                Path.of(System.getProperty("jdk.net.hosts.file")),
                Stream.of(addresses).map(address -> address + " " + names).toList(),
                StandardOpenOption.APPEND);
    }

    private static Tls trusting() {
        return Tls.of(AUTHORITY.clientContext(), AUTHORITY.trustManager());
    }

    private static EtcdClient client(String transport, URI endpoint, Tls tls) {
        return EtcdClient.builder()
                .transport(transport)
                .endpoints(List.of(endpoint))
                .tls(tls)
                .build();
    }
}
