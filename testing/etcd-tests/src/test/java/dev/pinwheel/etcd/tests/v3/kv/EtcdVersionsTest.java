package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests the v3 API on every etcd version and transport, using plaintext, TLS and mutual TLS. */
@Tag("real-etcd")
@Tag("slow")
class EtcdVersionsTest {
    /** The tests share this directory, so that {@code bin/real-etcd} generates the certificates only once. */
    @TempDir
    static Path dir;

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void plainText_carriesReadsAndWrites(String version) {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(version)) {
            useWithEveryTransport(etcd, V3Clients::builder);
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void tls_carriesReadsAndWrites(String version) {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(version, "--tls", dir.toString())) {
            useWithEveryTransport(etcd, () -> V3Clients.builder().tls(trustedServer()));
        }
    }

    /** With authentication enabled, etcd uses the certificate's common name as the user name. */
    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void clientCertificate_isTheUser(String version) {
        String[] options = {"--tls", dir.toString(), "--client-cert-auth", "--auth"};
        try (RealEtcdCommand etcd = RealEtcdCommand.start(version, options)) {
            Tls tls = trustedServer().withClientCertificate(dir.resolve("client.pem"), dir.resolve("client-key.pem"));
            useWithEveryTransport(etcd, () -> V3Clients.builder().tls(tls));
        }
    }

    private interface Builders {
        EtcdClient.Builder newBuilder();
    }

    private static void useWithEveryTransport(RealEtcdCommand etcd, Builders builders) {
        List<String> transports = KvOnRealEtcdTest.transports().toList();
        assertThat(transports).containsAll(V3Clients.TRANSPORTS);
        for (String transport : transports) {
            try (EtcdClient client = builders.newBuilder()
                    .transport(transport)
                    .endpoints(etcd.endpoints().get(0).toString())
                    .build()) {
                Kv kv = client.kv();
                assertThat(kv.putIfAbsent(transport, "1")).isTrue();
                KeyValue entry = kv.get(transport).orElseThrow();
                assertThat(kv.putIfUnchanged(entry, "2")).isTrue();
                assertThat(kv.get(transport).map(KeyValue::value)).contains("2");
                assertThat(client.health().isWhole()).isTrue();
            }
        }
    }

    /** Trusts the CA that {@code bin/real-etcd} generated. */
    private Tls trustedServer() {
        return Tls.trusting(dir.resolve("ca.pem"));
    }
}
