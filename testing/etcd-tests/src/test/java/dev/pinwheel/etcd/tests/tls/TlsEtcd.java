package dev.pinwheel.etcd.tests.tls;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.embedded.tls.ServerTls.ClientAuth;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A single-member cluster that serves TLS. */
record TlsEtcd(URI endpoint, Runnable stop) implements AutoCloseable {

    enum Kind {
        REAL,
        EMBEDDED;

        TlsEtcd start(CertificateAuthority authority, Identity server, ClientAuth clients) throws IOException {
            if (this == REAL) {
                return startReal(authority, server, clients);
            }
            EmbeddedEtcd etcd = EmbeddedEtcd.builder()
                    .tls(new ServerTls(authority.serverContext(server), clients))
                    .start();
            return new TlsEtcd(etcd.endpoints().get(0), etcd::close);
        }
    }

    /** Starts a real member that advertises {@code url} instead of its actual client URL. */
    static TlsEtcd advertising(String url, CertificateAuthority authority) throws IOException {
        Identity server = authority.issue(CertificateSpec.server());
        return startReal(authority, server, ClientAuth.NONE, "--advertise-client-urls=" + url);
    }

    @Override
    public void close() {
        stop.run();
    }

    private static TlsEtcd startReal(
            CertificateAuthority authority, Identity server, ClientAuth clients, String... more) throws IOException {
        // Check for etcd first, so that a skipped test leaves no temporary files behind.
        Programs.require("etcd", EtcdVersions.V2);
        Path dir = Files.createTempDirectory("tls");
        URI endpoint = URI.create("https://127.0.0.1:" + Ports.free(1).get(0));
        List<String> options = new ArrayList<>(List.of(
                "--cert-file=" + Files.writeString(dir.resolve("server.pem"), server.certificatePem()),
                "--key-file=" + Files.writeString(dir.resolve("server-key.pem"), server.privateKeyPem()),
                // Also listen on a plaintext URL, which RealEtcd uses for its readiness check.
                "--listen-client-urls=" + RealEtcd.CLIENT_URL + "," + endpoint,
                "--advertise-client-urls=" + endpoint));
        if (clients == ClientAuth.REQUIRED) {
            Path trusted = Files.writeString(dir.resolve("ca.pem"), authority.certificatePem());
            options.addAll(List.of("--client-cert-auth", "--trusted-ca-file=" + trusted));
        }
        options.addAll(List.of(more));
        RealEtcd etcd = RealEtcd.startWithV2(1, options.toArray(String[]::new));
        return new TlsEtcd(endpoint, () -> {
            etcd.close();
            RealEtcd.delete(dir);
        });
    }
}
