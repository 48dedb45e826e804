package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.SSLParameters;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that all transports handle the JVM's TLS and proxy system properties consistently (T1.4). */
@Tag("slow")
class JvmOptionsTest {
    private static final String PASSWORD = "secret";

    private final CertificateAuthority authority = CertificateAuthority.create();

    @Test
    @Tag("programs")
    void keyStoreOfTheJvm_isUsed_andItsSocksProxyIsNot(@TempDir Path dir) throws Exception {
        Path store = dir.resolve("store.p12");
        try (OutputStream file = Files.newOutputStream(store)) {
            keyStore().store(file, PASSWORD.toCharArray());
        }
        try (EmbeddedEtcd etcd =
                        EmbeddedEtcd.builder().tls(authority.mutualTls()).start();
                RawServer proxy = RawServer.plain(ServerConnection::reset)) {
            ChildJvm.of(JvmOptionsTest.class)
                    .options(
                            "-Djavax.net.ssl.keyStore=" + store,
                            "-Djavax.net.ssl.keyStorePassword=" + PASSWORD,
                            "-Djavax.net.ssl.trustStore=" + store,
                            "-Djavax.net.ssl.trustStorePassword=" + PASSWORD,
                            "-DsocksProxyHost=127.0.0.1",
                            "-DsocksProxyPort=" + proxy.uri("/").getPort(),
                            "-DsocksNonProxyHosts=") // By default, loopback addresses bypass the proxy.
                    .arguments(etcd.endpoints().get(0).toString())
                    .run();

            assertThat(proxy.accepted().availablePermits()).isZero();
        }
    }

    /** Runs in a child JVM, and writes a key over each transport without configuring TLS in code. */
    public static void main(String... endpoint) {
        for (String transport : List.of("jdk", "apache", "okhttp", "jetty")) {
            try (EtcdClient client =
                    V3Clients.builder().transport(transport).endpoints(endpoint).build()) {
                client.kv().put("transport", transport);
            }
        }
    }

    @Test
    void unusableTlsSettings_failTheCallOfJetty() {
        TransportFactory broken = new JettyTransportFactory()
                .customize(jetty -> jetty.getSslContextFactory().setProtocol("unknown"));
        try (RawServer server = RawServer.plain(ServerConnection::stall);
                EtcdClient client = V3Clients.builder()
                        .transport(broken)
                        .endpoints("https://" + server.authority())
                        .build()) {
            assertThatThrownBy(() -> client.kv().get("a"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("unknown SSLContext not available");
        }
    }

    @Test
    void tlsOfACustomizer_comesBeforeTheDefaultOfTheJvm() throws Exception {
        KeyStore trusted = keyStore();
        List<TransportFactory> customized = List.of(
                new OkHttpTransportFactory()
                        .customize(okHttp -> okHttp.sslSocketFactory(
                                authority.clientContext().getSocketFactory(), authority.trustManager())),
                new JettyTransportFactory()
                        .customize(jetty -> jetty.getSslContextFactory().setSslContext(authority.clientContext())),
                new JettyTransportFactory()
                        .customize(jetty -> jetty.getSslContextFactory().setTrustStore(trusted)));
        try (EmbeddedEtcd etcd =
                EmbeddedEtcd.builder().tls(authority.serverTls()).start()) {
            for (TransportFactory transport : customized) {
                try (EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints(etcd.endpoints())
                        .build()) {
                    assertThat(client.kv().get("a")).isEmpty();
                }
            }
        }
    }

    @Test
    void hostCheckThatACustomizerGivesToJettysEngine_stays() {
        SslContextFactory.Client checking = new SslContextFactory.Client() {
            @Override
            public SSLParameters customize(SSLParameters parameters) {
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                return parameters;
            }
        };
        checking.setEndpointIdentificationAlgorithm(null);
        checking.setSslContext(authority.clientContext());
        Identity elsewhere = authority.issue(CertificateSpec.server("elsewhere.test"));
        ServerTls tls = new ServerTls(authority.serverContext(elsewhere), ServerTls.ClientAuth.NONE);
        try (EmbeddedEtcd etcd = EmbeddedEtcd.builder().tls(tls).start();
                EtcdClient client = V3Clients.builder()
                        .transport(new JettyTransportFactory().customize(jetty -> jetty.setSslContextFactory(checking)))
                        .endpoints(etcd.endpoints())
                        .build()) {
            assertThatThrownBy(() -> client.kv().get("a"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("the server's certificate is not valid for the host");
        }
    }

    private KeyStore keyStore() throws GeneralSecurityException, IOException {
        Identity client = authority.issue(CertificateSpec.client("ann"));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", authority.certificate());
        store.setKeyEntry(
                "client", client.privateKey(), PASSWORD.toCharArray(), new Certificate[] {client.certificate()});
        return store;
    }
}
