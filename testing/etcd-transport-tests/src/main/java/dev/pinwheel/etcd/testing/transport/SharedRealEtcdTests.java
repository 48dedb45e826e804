package dev.pinwheel.etcd.testing.transport;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.PemFiles;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.testing.Relay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests HTTP/2 against each real etcd version listed in the {@code etcd.versions} system property. */
@Tag("real-etcd")
public abstract class SharedRealEtcdTests {
    private static final Headers FORM = Headers.of("Content-Type", "application/x-www-form-urlencoded");
    private static final Headers GRPC = Headers.of("content-type", "application/grpc", "te", "trailers");
    private static final byte[] EMPTY_MESSAGE = new byte[5];
    private static final byte[] RENEW_LEASE_1 = {0, 0, 0, 0, 2, 8, 1};

    private final Fixture fixture;
    private final CertificateAuthority authority = CertificateAuthority.create();
    private final TlsConfig tls = new TlsConfig(authority.clientContext(), authority.trustManager(), true);
    private @Nullable RealEtcdCommand etcd;

    protected SharedRealEtcdTests(TransportFactory factory) {
        fixture = new Fixture(factory, Timeouts.DEFAULT);
    }

    @AfterEach
    void stop() {
        fixture.close();
        if (etcd != null) {
            etcd.close();
        }
    }

    @Test
    @Tag("slow")
    void v2WatchesOverHttp2_surviveCancellationOfAnother(@TempDir Path certificates) throws Exception {
        // T6.6, T7.2
        assumeTrue(supports(Capability.HTTP2), "the transport does not negotiate HTTP/2");
        URI endpoint = startWithTls(EtcdVersions.V2, certificates);
        Transport transport = fixture.transportOrRefusal(
                options -> options.http2(Http2.NEGOTIATE).tls(tls));
        List<RecordingListener> watches = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            watches.add(fixture.execute(transport, get(endpoint.resolve("/v2/keys/watched?wait=true"))));
        }
        for (RecordingListener watch : watches) {
            assertThat(watch.awaitHead().protocol()).isEqualTo("HTTP/2.0");
        }
        watches.get(0).cancel();
        watches.removeFirst().awaitFailure(Kind.CANCELLED);
        HttpRequest write = request("PUT", endpoint.resolve("/v2/keys/watched"), FORM, "value=%C3%A9");
        RecordingListener put = supports(Capability.CALLER_RUNS)
                ? fixture.executeOnCaller(transport, write)
                : fixture.execute(transport, write);
        assertThat(put.awaitBody()).contains("\"action\":\"set\"");
        assertThat(put.awaitHead().headers().first("x-etcd-index")).isPresent();
        for (RecordingListener watch : watches) {
            assertThat(watch.awaitBody()).contains("/watched");
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void grpc_onHttp(String version) throws Exception {
        exchangeMessages(start(version), fixture.transportOrRefusal(options -> options.http2(Http2.PRIOR_KNOWLEDGE)));
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("slow")
    void grpc_onHttps(String version, @TempDir Path certificates) throws Exception {
        URI endpoint = startWithTls(version, certificates);
        exchangeMessages(
                endpoint,
                fixture.transportOrRefusal(
                        options -> options.http2(Http2.PRIOR_KNOWLEDGE).tls(tls)));
    }

    /** Runs 300 gRPC streams and two unary calls over a single connection (T8.1 to T8.5). */
    private void exchangeMessages(URI member, Transport transport) throws Exception {
        Relay relay = fixture.closing(Relay.to(member));
        URI endpoint = URI.create(member.getScheme() + "://127.0.0.1:" + relay.port());
        // Connect with a single call. Jetty may open a second connection if a request starts just as the first opens.
        RecordingListener unknown = fixture.execute(
                transport, call(endpoint, "KV/None").body(EMPTY_MESSAGE).build());
        unknown.awaitEnd();
        // A response without a body may have its status in the headers.
        assertThat(unknown.awaitHead()
                        .headers()
                        .first("grpc-status")
                        .or(() -> unknown.trailers().first("grpc-status")))
                .contains("12");
        List<RecordingListener> streams = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            streams.add(fixture.execute(
                    transport, call(endpoint, "Lease/LeaseKeepAlive").openBody().build()));
        }
        renewAll(streams);
        streams.get(150).cancel();
        streams.remove(150).awaitFailure(Kind.CANCELLED);
        renewAll(streams);
        RecordingListener status = fixture.execute(
                transport,
                call(endpoint, "Maintenance/Status").body(EMPTY_MESSAGE).build());
        assertThat(status.awaitBody()).hasSizeGreaterThan(EMPTY_MESSAGE.length);
        assertThat(status.trailers().first("grpc-status")).contains("0");
        for (RecordingListener stream : streams) {
            stream.exchange().send(new byte[0], true);
        }
        for (RecordingListener stream : streams) {
            stream.awaitEnd();
            assertThat(stream.trailers().first("grpc-status")).contains("0");
        }
        assertThat(relay.accepted()).as("connections").isOne();
    }

    private void renewAll(List<RecordingListener> streams) throws InterruptedException {
        int before = streams.get(0).body().length();
        for (RecordingListener stream : streams) {
            stream.exchange().send(RENEW_LEASE_1, false);
        }
        for (RecordingListener stream : streams) {
            fixture.timeouts().await(() -> stream.body().length() > before, "the lease is renewed");
        }
    }

    private boolean supports(Capability capability) {
        return fixture.factory().capabilities().contains(capability);
    }

    private static HttpRequest.Builder call(URI endpoint, String method) {
        return HttpRequest.builder("POST", endpoint.resolve("/etcdserverpb." + method))
                .headers(GRPC);
    }

    private URI startWithTls(String version, Path certificates) throws IOException {
        PemFiles files = PemFiles.write(certificates, authority, authority.issue(CertificateSpec.server()));
        Files.copy(files.certificate(), certificates.resolve("server.pem"));
        Files.copy(files.privateKey(), certificates.resolve("server-key.pem"));
        return start(version, "--tls", certificates.toString());
    }

    private URI start(String version, String... options) {
        RealEtcdCommand started = RealEtcdCommand.start(version, options);
        etcd = started;
        return started.endpoints().get(0);
    }
}
