package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.tests.support.Responder;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests unusual hosts on each transport: names that {@link java.net.URI} cannot parse, and IPv6 addresses with a zone
 * ID (F1).
 */
class HostsTest {

    @Test
    @Tag("programs")
    void nameWithUnderscore_isReached(@TempDir Path dir) throws Exception {
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 my_etcd\n");

        String output = ChildJvm.of(HostsTest.class)
                .options("-Djdk.net.hosts.file=" + hosts)
                .run()
                .all();

        assertThat(output.lines())
                .contains(
                        "http jdk: [http://my_etcd:PORT]",
                        "http apache: [http://my_etcd:PORT]",
                        "http okhttp: [http://my_etcd:PORT]",
                        "http jetty: [http://my_etcd:PORT]",
                        "https jdk: the server's certificate is not valid for the host my_etcd",
                        "https apache: the server's certificate is not valid for the host my_etcd",
                        "https okhttp: the server's certificate is not valid for the host my_etcd",
                        "https jetty: the server's certificate is not valid for the host my_etcd");
    }

    /** Runs in a child JVM whose hosts file defines my_etcd. */
    public static void main(String... none) {
        CertificateAuthority authority = CertificateAuthority.create();
        Tls tls = Tls.of(authority.clientContext(), authority.trustManager());
        try (EmbeddedEtcd plain = EmbeddedEtcd.start(1);
                EmbeddedEtcd secure =
                        EmbeddedEtcd.builder().tls(authority.serverTls()).start()) {
            for (String transport : V3Clients.TRANSPORTS) {
                System.out.println("http " + transport + ": " + write(transport, plain, EtcdClient.builder()));
                System.out.println("https " + transport + ": "
                        + write(transport, secure, EtcdClient.builder().tls(tls)));
            }
        }
    }

    private static String write(String transport, EmbeddedEtcd etcd, EtcdClient.Builder builder) {
        String endpoint = "my_etcd:" + etcd.endpoints().get(0).getPort();
        try (EtcdClient client = Timeouts.steady(builder)
                .transport(transport)
                .endpoints(endpoint)
                .build()) {
            client.kv().put("transport", transport);
            return client.endpoints().toString().replaceAll(":\\d+", ":PORT");
        } catch (EtcdException failed) {
            return String.valueOf(failed.getMessage()).replaceAll("(?s).*handshake failed: |;.*", "");
        }
    }

    @Test
    void ipv6AddressWithZone_isReached_exceptWithOkHttp() throws IOException {
        byte[] loopback = new byte[16];
        loopback[15] = 1;
        InetAddress address = InetAddress.getByAddress(loopback);
        NetworkInterface zone = NetworkInterface.getByInetAddress(address);
        assumeTrue(zone != null, "this machine has no IPv6");
        try (Responder server = Responder.start(
                address, _ -> new Responder.Response(200, "application/json", "", "{\"health\":\"true\"}"))) {
            int port = server.server().getAddress().getPort();
            String endpoint = "[::1%25" + zone.getName() + "]:" + port;
            assertThat(health("apache", endpoint).isHealthy()).isTrue();
            assertThat(health("jetty", endpoint).isHealthy()).isTrue();
            assertThat(health("okhttp", endpoint).description())
                    .contains("OkHttp does not support IPv6 addresses with a zone ID."
                            + " Use a hostname or another transport");
        }
    }

    private static EndpointHealth health(String transport, String endpoint) {
        try (EtcdV2Client client =
                Transports.client().transport(transport).endpoints(endpoint).build()) {
            return client.health().endpoints().get(0);
        }
    }
}
