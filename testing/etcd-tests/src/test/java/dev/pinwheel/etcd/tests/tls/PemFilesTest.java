package dev.pinwheel.etcd.tests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.embedded.tls.PemFiles;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that load their certificates from PEM files. */
class PemFilesTest {
    private final CertificateAuthority authority = CertificateAuthority.create();

    @TempDir
    private Path dir;

    @Test
    void renewedCertificate_isUsedForNewConnections() throws IOException {
        Identity expired = authority.issue(CertificateSpec.client("ann").expired());
        PemFiles files = PemFiles.write(dir, authority, expired);
        Tls tls = Tls.trusting(files.authority()).withClientCertificate(files.certificate(), files.privateKey());
        try (EmbeddedEtcd cluster =
                        EmbeddedEtcd.builder().tls(authority.mutualTls()).start();
                EtcdV2Client etcd = Transports.client()
                        .endpoints(cluster.endpoints())
                        .tls(tls)
                        .build()) {
            assertThatThrownBy(() -> etcd.keys().get("/")).isInstanceOf(ClusterException.class);

            Identity renewed = authority.issue(CertificateSpec.client("ann"));
            Files.writeString(files.certificate(), renewed.certificatePem());
            assertThatThrownBy(() -> etcd.keys().get("/")).isInstanceOf(ClusterException.class);
            Files.writeString(files.privateKey(), renewed.privateKeyPem());
            assertThat(etcd.keys().get("/").node()).isNotNull();
        }
    }

    @Test
    void keyOfAnotherCertificate_isRefused() throws IOException {
        PemFiles files = PemFiles.write(dir, authority, authority.issue(CertificateSpec.client("ann")));
        Path other = Files.writeString(
                dir.resolve("other.pem"),
                authority.issue(CertificateSpec.client("bob")).privateKeyPem());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Tls.trusting(files.authority()).withClientCertificate(files.certificate(), other))
                .withMessageContaining("other.pem does not match the certificate");
    }
}
