package dev.pinwheel.etcd.tests.tls;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.embedded.tls.PemFiles;
import dev.pinwheel.etcd.embedded.tls.ServerTls.ClientAuth;
import dev.pinwheel.etcd.examples.transport.ExampleTransportFactory;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.RunningApplication;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests rotating certificates while clients are running. etcd uses a client certificate's common name as the user name.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class ChangedCertificatesTest {
    private static final List<String> USERS = List.of("ann", "bob");
    private static final String UNKNOWN_AUTHORITY = "was not issued by a trusted CA";
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create();
    private static final Identity ANN = AUTHORITY.issue(CertificateSpec.client("ann"));
    private static final Identity BOB = AUTHORITY.issue(CertificateSpec.client("bob"));

    @AutoClose
    private static TlsEtcd cluster;

    @TempDir
    private Path dir;

    @BeforeAll
    static void startWithTwoUsers(@TempDir Path dir) throws IOException {
        cluster = TlsEtcd.Kind.REAL.start(AUTHORITY, AUTHORITY.issue(CertificateSpec.server()), ClientAuth.REQUIRED);
        PemFiles root = PemFiles.write(dir, AUTHORITY, AUTHORITY.issue(CertificateSpec.client("root")));
        try (EtcdClient etcd = client(V3Clients.TRANSPORT, tls(root))) {
            for (String user : USERS) {
                etcd.auth().users().addWithoutPassword(user);
                etcd.auth().roles().add(user);
                etcd.auth().roles().grant(user, PermissionType.READ_WRITE, KeyRange.prefix(user));
                etcd.auth().roles().grant(user, PermissionType.READ_WRITE, KeyRange.prefix("pinwheel/"));
                etcd.auth().users().grant(user, user);
            }
            etcd.auth().users().addWithoutPassword("root");
            etcd.auth().users().grant("root", "root");
            etcd.auth().enable();
        }
    }

    @ParameterizedTest
    @EachTransport
    void newConnections_showTheNewCertificate(String transport) throws IOException {
        PemFiles files = PemFiles.write(dir, AUTHORITY, ANN);
        Tls tls = tls(files);
        try (EtcdClient etcd = client(transport, tls);
                EtcdClient idling = closingIdleConnections(transport, tls)) {
            assertThat(userSeenBy(etcd)).isEqualTo("ann");
            assertThat(userSeenBy(idling)).isEqualTo("ann");

            replace(files.certificate(), BOB.certificatePem());
            replace(files.privateKey(), BOB.privateKeyPem());
            assertThat(userSeenBy(etcd)).as("on the open connection").isEqualTo("ann");
            try (EtcdClient other = client(transport, tls)) {
                assertThat(userSeenBy(other)).as("by another client").isEqualTo("bob");
            }
            await().alias("after the idle connection was closed")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> userSeenBy(idling).equals("bob"));
        }
    }

    @ParameterizedTest
    @EachTransport
    void renewal_underARunningApplication_disturbsNothing(String transport) throws IOException {
        PemFiles files = PemFiles.write(dir, AUTHORITY, ANN);
        try (Relay relay = Relay.to(cluster.endpoint());
                EtcdClient etcd = builder(transport, tls(files))
                        .endpoints("https://127.0.0.1:" + relay.port())
                        .build()) {
            RunningApplication application = RunningApplication.start(etcd.withNamespace("ann/" + transport + "/"));
            Identity renewed = AUTHORITY.issue(CertificateSpec.client("ann"));

            replace(files.authority(), CertificateAuthority.create().certificatePem() + AUTHORITY.certificatePem());
            replace(files.certificate(), renewed.certificatePem());
            // Force a reconnect halfway through the rotation, while the old key does not match the new certificate.
            relay.switchTo(cluster.endpoint());
            application.assertUndisturbed();

            replace(files.privateKey(), renewed.privateKeyPem());
            relay.switchTo(cluster.endpoint());
            application.assertUndisturbed();
        }
    }

    @ParameterizedTest
    @EachTransport
    void newConnections_trustOnlyTheNewAuthority(String transport) throws IOException {
        PemFiles files = PemFiles.write(dir, AUTHORITY, ANN);
        Tls tls = tls(files);
        try (EtcdClient etcd = client(transport, tls)) {
            assertThat(userSeenBy(etcd)).isEqualTo("ann");
        }
        replace(files.authority(), CertificateAuthority.create().certificatePem());
        try (EtcdClient etcd = client(transport, tls)) {
            assertThatThrownBy(() -> etcd.kv().get("ann")).hasMessageContaining(UNKNOWN_AUTHORITY);
        }
    }

    /**
     * Connections drop for many reasons, so a client that has connected before blames its certificate only if the
     * certificate has expired.
     */
    @ParameterizedTest
    @EachTransport
    void certificateThatExpires_isNamedByARunningClient(String transport) throws IOException {
        PemFiles files = PemFiles.write(dir, AUTHORITY, ANN);
        try (EtcdClient etcd = closingIdleConnections(transport, tls(files))) {
            assertThat(userSeenBy(etcd)).isEqualTo("ann");

            Identity expired = AUTHORITY.issue(CertificateSpec.client("ann").expired());
            replace(files.certificate(), expired.certificatePem());
            replace(files.privateKey(), expired.privateKeyPem());
            await().alias("after the idle connection was closed")
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertThatThrownBy(() -> etcd.kv().get("ann"))
                            .hasMessageContaining("this client's certificate CN=ann expired at"));
        }
    }

    @Test
    void transportThatKnowsOnlyTheSpi_usesTheNewFiles() throws IOException {
        PemFiles files = PemFiles.write(dir, AUTHORITY, ANN);
        Tls tls = tls(files);
        EtcdV2Client.Builder client = Transports.client()
                .transport(new ExampleTransportFactory())
                .endpoints(cluster.endpoint().toString())
                .tls(tls);
        try (EtcdV2Client etcd = client.build()) {
            assertThat(etcd.keys().get("/").node()).isNotNull();
        }
        replace(files.authority(), CertificateAuthority.create().certificatePem());
        try (EtcdV2Client etcd = client.build()) {
            assertThatThrownBy(() -> etcd.keys().get("/")).hasMessageContaining(UNKNOWN_AUTHORITY);
        }
    }

    /** Returns the user that etcd authenticates the client as, by testing which user's keys it can write. */
    private static String userSeenBy(EtcdClient etcd) {
        return String.join(
                " and ", USERS.stream().filter(user -> canWrite(etcd, user)).toList());
    }

    private static boolean canWrite(EtcdClient etcd, String key) {
        try {
            etcd.kv().put(key, "");
            return true;
        } catch (RefusedException refused) {
            return false;
        }
    }

    private static void replace(Path file, String content) throws IOException {
        Path next = Files.writeString(file.resolveSibling("next"), content);
        Files.move(next, file, ATOMIC_MOVE, REPLACE_EXISTING);
    }

    private static Tls tls(PemFiles files) {
        return Tls.trusting(files.authority()).withClientCertificate(files.certificate(), files.privateKey());
    }

    private static EtcdClient client(String transport, Tls tls) {
        return builder(transport, tls).build();
    }

    private static EtcdClient closingIdleConnections(String transport, Tls tls) {
        return builder(transport, tls)
                .transportOptions(options -> options.connectionIdleTimeout(Duration.ofMillis(200)))
                .build();
    }

    private static EtcdClient.Builder builder(String transport, Tls tls) {
        return Timeouts.steady(EtcdClient.builder())
                .transport(transport)
                .endpoints(cluster.endpoint().toString())
                .tls(tls);
    }
}
