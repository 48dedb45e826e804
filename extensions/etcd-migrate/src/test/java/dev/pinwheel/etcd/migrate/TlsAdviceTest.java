package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the command's TLS errors suggest command-line options rather than client builder methods. */
class TlsAdviceTest {
    private final CertificateAuthority ca = CertificateAuthority.create();

    @TempDir
    private Path dir;

    @Test
    void unknownCa_namesTheOption() throws IOException {
        assertThat(failure(ca.serverTls(), CertificateAuthority.create())).contains("Pass the", "CA with --cacert");
    }

    @Test
    void missingClientCertificate_namesTheOptions() throws IOException {
        assertThat(failure(ca.mutualTls(), ca)).contains("Pass one with --cert and --key");
    }

    @Test
    @Tag("slow")
    void certificateOfAnotherHost_advisesOnlyWhatTheCommandCanDo() throws IOException {
        ServerTls otherHost = new ServerTls(
                ca.serverContext(ca.issue(CertificateSpec.server("other.test"))), ServerTls.ClientAuth.NONE);

        assertThat(failure(otherHost, ca)).contains("certificate is not valid for the host");
    }

    @Test
    void keyStore_advisesPemFiles() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        Path file = dir.resolve("store.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "secret".toCharArray());
        }

        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().members(1).tls(ca.serverTls()).start()) {
            Command command = new Command(etcd.endpoints().get(0), "--check-upgrade", "--cacert=" + file);

            assertThat(command.output()).contains("is a key store", "PEM files").doesNotContain("SSLContext", "Tls.");
        }
    }

    @Test
    void problemOfAWaitingCopy_namesTheOption() {
        try (EmbeddedEtcd etcd =
                        EmbeddedEtcd.builder().members(1).tls(ca.serverTls()).start();
                EtcdV2Client client =
                        EtcdV2Client.builder().endpoints(etcd.endpoints()).build()) {
            assertThat(OptionNamesTest.printed(OptionNamesTest.failureOf(client::version)))
                    .contains("CA with --cacert")
                    .doesNotContain("tls(");
        }
    }

    private String failure(ServerTls server, CertificateAuthority trusted) throws IOException {
        Path file = Files.writeString(dir.resolve("ca.pem"), trusted.certificatePem());
        try (EmbeddedEtcd etcd = EmbeddedEtcd.builder().members(1).tls(server).start()) {
            Command command = new Command(etcd.endpoints().get(0), "--check-upgrade", "--cacert=" + file);

            assertThat(command.status()).isEqualTo(3);
            assertThat(command.output()).doesNotContain("tls(", "Tls.");
            return command.output();
        }
    }
}
