package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests gRPC calls against each real etcd version listed in the {@code etcd.versions} system property. */
@Tag("real-etcd")
class GrpcOnRealEtcdTest {
    private static final Headers GRPC = Headers.of("content-type", "application/grpc", "te", "trailers");
    private static final byte[] EMPTY_MESSAGE = new byte[5];
    private static final byte[] RENEW_LEASE_1 = {0, 0, 0, 0, 2, 8, 1};

    /** Shared, so that {@code bin/real-etcd} creates the certificates only once. */
    @TempDir
    private static Path certificates;

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void plaintextServer_answersCallsAndStreams(String version) throws Exception {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(version);
                Transport transport = transport(options -> options)) {
            assertCalls(transport, etcd.endpoints().get(0));
            assertStreams(transport, etcd.endpoints().get(0));
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("slow")
    void tlsServer_answersCallsAndStreams(String version) throws Exception {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(version, "--tls", certificates.toString());
                Transport transport = transport(options -> options.tls(trusting(certificates.resolve("ca.pem"))))) {
            assertCalls(transport, etcd.endpoints().get(0));
            assertStreams(transport, etcd.endpoints().get(0));
        }
    }

    private static Transport transport(UnaryOperator<TransportConfig.Builder> options) {
        return JettyFixtures.transport(common -> options.apply(common).http2(Http2.PRIOR_KNOWLEDGE));
    }

    private static void assertCalls(Transport transport, URI endpoint) throws Exception {
        // T8.1, T8.2
        GrpcListener unary = execute(
                transport,
                call(endpoint, "Maintenance/Status").body(EMPTY_MESSAGE).build());
        assertThat(unary.status()).isEqualTo("0");
        assertThat(unary.received()).isGreaterThan(5);
        GrpcListener unknown =
                execute(transport, call(endpoint, "KV/None").body(EMPTY_MESSAGE).build());
        assertThat(unknown.status()).isEqualTo("12");
    }

    private static void assertStreams(Transport transport, URI endpoint) throws Exception {
        // T8.3, T8.4, T8.5
        List<GrpcListener> streams = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            streams.add(execute(
                    transport, call(endpoint, "Lease/LeaseKeepAlive").openBody().build()));
        }
        renewAll(streams);
        GrpcListener cancelled = streams.remove(150);
        cancelled.cancel();
        await().until(cancelled::isEnded);
        renewAll(streams);
        for (GrpcListener stream : streams) {
            stream.send(new byte[0], true);
        }
        for (GrpcListener stream : streams) {
            assertThat(stream.status()).isEqualTo("0");
        }
    }

    private static void renewAll(List<GrpcListener> streams) {
        int before = streams.get(0).received();
        for (GrpcListener stream : streams) {
            stream.send(RENEW_LEASE_1, false);
        }
        await().until(() -> streams.stream().allMatch(stream -> stream.received() > before));
    }

    private static GrpcListener execute(Transport transport, HttpRequest request) {
        GrpcListener listener = new GrpcListener();
        transport.execute(request, listener);
        return listener;
    }

    private static HttpRequest.Builder call(URI endpoint, String method) {
        return HttpRequest.builder("POST", endpoint.resolve("/etcdserverpb." + method))
                .headers(GRPC);
    }

    private static TlsConfig trusting(Path authority) {
        try (var pem = Files.newInputStream(authority)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return new TlsConfig(context, (X509TrustManager) factory.getTrustManagers()[0], true);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
