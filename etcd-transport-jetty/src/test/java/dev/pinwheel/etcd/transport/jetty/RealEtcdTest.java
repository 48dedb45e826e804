package dev.pinwheel.etcd.transport.jetty;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;
import static dev.pinwheel.etcd.transport.jetty.JettyFixtures.execute;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.PemFiles;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP/2 over TLS with a real etcd, which allows any number of streams. */
@Tag("real-etcd")
class RealEtcdTest {
    private static final Headers FORM = Headers.of("Content-Type", "application/x-www-form-urlencoded");

    @Test
    @Tag("slow")
    void watchesOverHttp2_surviveCancellationOfAnother(@TempDir Path directory) throws Exception {
        // T6.6, T7.2
        CertificateAuthority authority = CertificateAuthority.create();
        TlsConfig tls = new TlsConfig(authority.clientContext(), authority.trustManager(), true);
        PemFiles files = PemFiles.write(directory, authority, authority.issue(CertificateSpec.server()));
        Files.copy(files.certificate(), directory.resolve("server.pem"));
        Files.copy(files.privateKey(), directory.resolve("server-key.pem"));
        try (RealEtcdCommand etcd = RealEtcdCommand.start(EtcdVersions.V2, "--tls", directory.toString());
                Transport transport = transport(tls)) {
            URI endpoint = etcd.endpoints().get(0);
            List<RecordingListener> watches = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                watches.add(execute(transport, get(endpoint.resolve("/v2/keys/watched?wait=true"))));
            }
            for (RecordingListener watch : watches) {
                assertThat(watch.awaitHead().protocol()).isEqualTo("HTTP/2.0");
            }
            watches.get(0).cancel();
            assertThat(watches.remove(0).awaitFailure().kind()).isEqualTo(Kind.CANCELLED);
            RecordingListener put =
                    execute(transport, request("PUT", endpoint.resolve("/v2/keys/watched"), FORM, "value=%C3%A9"));
            assertThat(put.awaitBody()).contains("\"action\":\"set\"");
            assertThat(put.awaitHead().headers().first("x-etcd-index")).isPresent();
            for (RecordingListener watch : watches) {
                assertThat(watch.awaitBody()).contains("/watched");
            }
        }
    }

    private static Transport transport(TlsConfig tls) {
        return JettyFixtures.transport(options -> options.http2(Http2.NEGOTIATE).tls(tls));
    }
}
