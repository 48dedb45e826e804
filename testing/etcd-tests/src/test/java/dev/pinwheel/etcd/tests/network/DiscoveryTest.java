package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.DiscoveryException;
import dev.pinwheel.etcd.SrvDiscovery;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests endpoint discovery from SRV records, using a real DNS server. */
@Tag("real-dns")
@Timeout(120)
class DiscoveryTest {
    private static final String SECURE_1 = "_etcd-client-ssl._tcp.example.test,node1.example.test,2379,10,0";
    private static final String SECURE_2 = "_etcd-client-ssl._tcp.example.test,node2.example.test,2389,20,0";
    private static final String INSECURE = "_etcd-client._tcp.example.test,node3.example.test,2379,1,0";
    private static final String ORDERS = "_etcd-client-orders._tcp.example.test,orders.example.test,4001,1,0";

    @Test
    void secureRecords_areSortedByPriority_andExcludeInsecure() { // C7
        try (NameServer names = NameServer.start(SECURE_2, INSECURE, SECURE_1)) {
            assertThat(endpoints(under(names)))
                    .containsExactly(
                            URI.create("https://node1.example.test:2379"),
                            URI.create("https://node2.example.test:2389"));
        }
    }

    @Test
    void withInsecure_addsInsecureEndpointsAfterSecure() { // C7
        try (NameServer names = NameServer.start(SECURE_1, INSECURE)) {
            assertThat(endpoints(under(names).withInsecure()))
                    .containsExactly(
                            URI.create("https://node1.example.test:2379"),
                            URI.create("http://node3.example.test:2379"));
        }
    }

    @Test
    void unlimitedTimeout_findsTheRecords() {
        try (NameServer names = NameServer.start(SECURE_1)) {
            assertThat(endpoints(under(names).withTimeout(ChronoUnit.FOREVER.getDuration())))
                    .containsExactly(URI.create("https://node1.example.test:2379"));
        }
    }

    @Test
    void onlyInsecureRecords_areUsed() { // C7
        try (NameServer names = NameServer.start(INSECURE)) {
            assertThat(endpoints(under(names))).containsExactly(URI.create("http://node3.example.test:2379"));
        }
    }

    @Test
    void onlyInsecureRecords_withTls_areRefused() { // C9
        CertificateAuthority authority = CertificateAuthority.create();
        Tls tls = Tls.of(authority.clientContext(), authority.trustManager());
        try (NameServer names = NameServer.start(INSECURE)) {
            assertThatThrownBy(() ->
                            Transports.client().tls(tls).discover(under(names)).build())
                    .isInstanceOf(DiscoveryException.class)
                    .hasMessageContaining("SrvDiscovery.withInsecure()");
            try (EtcdV2Client allowed = Transports.client()
                    .tls(tls)
                    .discover(under(names).withInsecure())
                    .build()) {
                assertThat(allowed.endpoints()).containsExactly(URI.create("http://node3.example.test:2379"));
            }
        }
    }

    @Test
    void serviceName_isSuffixOfService() { // C7
        try (NameServer names = NameServer.start(SECURE_1, ORDERS)) {
            assertThat(endpoints(under(names).withServiceName("orders")))
                    .containsExactly(URI.create("http://orders.example.test:4001"));
        }
    }

    @Test
    void missingRecord_errorNamesQueries() { // C7
        try (NameServer names = NameServer.start(ORDERS)) {
            assertThatThrownBy(() -> endpoints(under(names)))
                    .isInstanceOf(DiscoveryException.class)
                    .hasMessage("no SRV record found for _etcd-client-ssl._tcp.example.test or"
                            + " _etcd-client._tcp.example.test. The domain must be fully qualified, because DNS"
                            + " search domains are not used. If it is, publish a record, or call endpoints(...)");
        }
    }

    @Test
    void silentNameServer_isNamed() throws SocketException { // C7
        // Discovery fails on the first of its two lookups, which gets half of the 600 ms timeout.
        assertThat(timeUntilSilenceFails()).isGreaterThan(Duration.ofMillis(250));
    }

    @Test
    @Tag("real-time")
    void silentNameServer_failsAfterTimeout() throws SocketException { // C7
        assertThat(timeUntilSilenceFails()).isLessThan(Duration.ofSeconds(2));
    }

    private static Duration timeUntilSilenceFails() throws SocketException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            SrvDiscovery discovery = SrvDiscovery.under("example.test")
                    .withNameServer((InetSocketAddress) silent.getLocalSocketAddress())
                    .withTimeout(Duration.ofMillis(600));
            Instant before = Instant.now();

            assertThatThrownBy(() -> endpoints(discovery))
                    .isInstanceOf(DiscoveryException.class)
                    .hasMessageContaining("SRV lookup for _etcd-client-ssl._tcp.example.test failed");
            return Duration.between(before, Instant.now());
        }
    }

    @Test
    void discoveredEndpoints_serveCalls() { // C7
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
                NameServer names = NameServer.start(
                        cluster.members().stream().map(DiscoveryTest::record).toArray(String[]::new));
                EtcdV2Client etcd = Transports.client().discover(under(names)).build()) {
            etcd.keys().set("/foo", "bar");

            assertThat(etcd.endpoints()).hasSize(3);
            assertThat(etcd.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test
    void onlyInsecureRecords_allowedDespiteTls_letASyncAddTheOtherMembers() { // C9
        CertificateAuthority authority = CertificateAuthority.create();
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
                NameServer names = NameServer.start(record(cluster.members().get(0)));
                EtcdV2Client etcd = Transports.client()
                        .tls(Tls.of(authority.clientContext(), authority.trustManager()))
                        .discover(under(names).withInsecure())
                        .build()) {
            etcd.sync();

            assertThat(etcd.endpoints()).hasSize(3);
        }
    }

    private static String record(EmbeddedMember member) {
        return "_etcd-client._tcp.example.test,localhost," + member.uri().getPort() + ",1,1";
    }

    private static SrvDiscovery under(NameServer names) {
        return SrvDiscovery.under("example.test")
                .withNameServer(names.address())
                .withTimeout(Duration.ofSeconds(30));
    }

    private static List<URI> endpoints(SrvDiscovery discovery) {
        try (EtcdV2Client etcd = Transports.client().discover(discovery).build()) {
            return etcd.endpoints();
        }
    }
}
