package dev.pinwheel.etcd.tests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.embedded.tls.ServerTls.ClientAuth;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.ApiStyle;
import dev.pinwheel.etcd.tests.support.Responder;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the error messages for common address and certificate mistakes against address-mistakes.md (C8, E11). The
 * messages must be the same on every transport, and for both real and embedded etcd.
 */
@Tag("real-etcd")
@Tag("more-etcd")
@Timeout(180)
class AddressMistakesTest {
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create();
    private static final Tls CONTEXT = tls(AUTHORITY.clientContext());

    @TempDir
    private static Path dir;

    private static Tls trusting;

    @BeforeAll
    static void writeFiles() throws IOException {
        trusting = Tls.trusting(Files.writeString(dir.resolve("ca.pem"), AUTHORITY.certificatePem()));
    }

    @ParameterizedTest
    @EnumSource
    void httpOnTlsPort_andUnknownAuthority_areExplained(TlsEtcd.Kind kind) throws Exception {
        try (TlsEtcd etcd = kind.start(AUTHORITY, AUTHORITY.issue(CertificateSpec.server()), ClientAuth.NONE)) {
            assertExplained(
                    client -> client.endpoints(withScheme("http", etcd.endpoint())),
                    "http on a TLS port",
                    "http on a TLS port, v3");

            CertificateAuthority other = CertificateAuthority.create();
            assertExplained(client -> client.endpoints(etcd.endpoint().toString()), "unknown authority");
            assertExplained(
                    client -> client.endpoints(etcd.endpoint().toString())
                            .tls(Tls.of(other.clientContext(), other.trustManager())),
                    "unknown authority");
            Identity namesake = other.issue(CertificateSpec.client(nameOf(AUTHORITY)));
            Tls earlier = Tls.trusting(Files.writeString(dir.resolve("earlier.pem"), namesake.certificatePem()));
            assertExplained(
                    client -> client.endpoints(etcd.endpoint().toString()).tls(earlier),
                    "earlier authority of the same name");
        }
    }

    @ParameterizedTest
    @EnumSource
    void expiredCertificate_isExplained(TlsEtcd.Kind kind) throws Exception {
        try (TlsEtcd etcd =
                kind.start(AUTHORITY, AUTHORITY.issue(CertificateSpec.server().expired()), ClientAuth.NONE)) {
            assertExplained(
                    client -> client.endpoints(etcd.endpoint().toString()).tls(trusting), "expired certificate");
        }
    }

    @ParameterizedTest
    @EnumSource
    void certificateForOtherHost_isExplained(TlsEtcd.Kind kind) throws Exception {
        try (TlsEtcd etcd = kind.start(
                AUTHORITY, AUTHORITY.issue(CertificateSpec.server("elsewhere.test", "10.1.2.3")), ClientAuth.NONE)) {
            assertExplained(
                    client -> client.endpoints(etcd.endpoint().toString()).tls(trusting), "wrong host");
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusedClientCertificate_isExplained(TlsEtcd.Kind kind) throws Exception {
        Identity expired = AUTHORITY.issue(CertificateSpec.client("ann").expired());
        CertificateAuthority other = CertificateAuthority.create();
        Identity foreign = other.issue(CertificateSpec.client("bob"));
        Identity expiredAuthority =
                other.issue(CertificateSpec.client(nameOf(other)).expired());
        Identity forServers = AUTHORITY.issue(CertificateSpec.server());
        try (TlsEtcd etcd = kind.start(AUTHORITY, AUTHORITY.issue(CertificateSpec.server()), ClientAuth.REQUIRED)) {
            String endpoint = etcd.endpoint().toString();
            assertExplained(client -> client.endpoints(endpoint).tls(trusting), "missing client certificate");
            assertExplained(client -> client.endpoints(endpoint).tls(showing(expired)), "expired client certificate");
            assertExplained(
                    client -> client.endpoints(endpoint).tls(showing(foreign)),
                    "client certificate of another authority");
            assertExplained(
                    client -> client.endpoints(endpoint).tls(showing(forServers)),
                    "client certificate that is only for servers");
            assertExplained(
                    client -> client.endpoints(endpoint).tls(showing(foreign, expiredAuthority)),
                    "client certificate of an expired authority");
        }
    }

    /** The message is less specific here, because the client cannot inspect the certificates in a custom SSLContext. */
    @ParameterizedTest
    @EnumSource
    void missingClientCertificateInContext_isExplained(TlsEtcd.Kind kind) throws Exception {
        SSLContext older = SSLContext.getInstance("TLSv1.2");
        older.init(null, new TrustManager[] {AUTHORITY.trustManager()}, null);
        try (TlsEtcd etcd = kind.start(AUTHORITY, AUTHORITY.issue(CertificateSpec.server()), ClientAuth.REQUIRED)) {
            for (Tls tls : List.of(CONTEXT, tls(older))) {
                // Accept several messages. For example, the embedded server sends no specific alert over TLS 1.2.
                assertExplained(
                        client -> client.endpoints(etcd.endpoint().toString()).tls(tls),
                        "reason sent",
                        "reason not sent",
                        "reason lost during the handshake",
                        "reason lost after the handshake");
            }
        }
    }

    @Test
    void wrongPort_andDisabledV2Api_areExplained() throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion(EtcdVersions.V2, 1)) {
            URI endpoint = etcd.members().get(0).endpoint();
            assertExplained(
                    client -> client.endpoints(withScheme("https", endpoint)).tls(trusting),
                    "https on a plain port that responds",
                    "https on a port that closes the connection");
            assertExplainedByV2(client -> client.endpoints(endpoint.toString()), "v2 switched off");
            assertExplainedByV2(
                    client -> client.endpoints(etcd.members().get(0).peer().toString()), "port for peers");
        }
    }

    @Test
    void balancerWithoutMember_isNamedForBothSchemes() throws Exception {
        Tls unasked = Tls.trusting(dir.resolve("ca.pem"));
        try (RawServer balancer = RawServer.plain(ServerConnection::readByte)) {
            assertExplained(
                    client ->
                            client.endpoints("https://" + balancer.authority()).tls(unasked),
                    "https on a port that closes the connection");
            assertExplained(
                    client -> client.endpoints("http://" + balancer.authority()),
                    "http on a TLS port",
                    "http on a TLS port, v3");
        }
    }

    @Test
    void balancerWithoutMember_afterAResponse_getsNoAdviceOnTls() throws Exception {
        try (EmbeddedEtcd etcd =
                        EmbeddedEtcd.builder().tls(AUTHORITY.serverTls()).start();
                RawServer balancer = RawServer.plain(ServerConnection::readByte)) {
            for (String transport : V3Clients.TRANSPORTS) {
                try (EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints(etcd.endpoints())
                        .tls(trusting)
                        .build()) {
                    client.kv().put("foo", "bar");
                    client.setEndpoints("https://" + balancer.authority());
                    assertFails(client, transport, "the same after a response");
                }
            }
        }
    }

    @Test
    void balancerWithoutMember_blamesNoCertificateThatHasWorked() throws Exception {
        Tls shared = showing(AUTHORITY.issue(CertificateSpec.client("ann")));
        try (EmbeddedEtcd etcd =
                        EmbeddedEtcd.builder().tls(AUTHORITY.mutualTls()).start();
                RawServer closing = RawServer.plain(ServerConnection::readByte);
                Relay balancer = Relay.to(etcd.endpoints().get(0))) {
            Mistake behindBalancer = client ->
                    client.endpoints("https://127.0.0.1:" + balancer.port()).tls(shared);
            EtcdClient.Builder builder = V3Clients.builder();
            behindBalancer.make(builder);
            try (EtcdClient first = builder.build()) {
                first.kv().put("foo", "bar");
            }
            balancer.sendTo(closing.uri("/"));

            assertExplainedByV3(behindBalancer, "the same after a response");
        }
    }

    @Test
    void balancerWithoutHttp2_isExplained() throws Exception {
        TlsOptions silent = TlsOptions.of(AUTHORITY.serverContext(AUTHORITY.issue(CertificateSpec.server())));
        for (TlsOptions options : List.of(silent, silent.agreeingTo("http/1.1"))) {
            try (RawServer balancer = RawServer.tls(options, ServerConnection::stall)) {
                assertExplainedByV3(
                        client -> client.endpoints("https://" + balancer.authority())
                                .tls(trusting),
                        "a balancer without HTTP/2");
            }
        }
    }

    @Test
    void etcdWithoutV2_andProxy_areExplained() throws Exception {
        try (Responder etcd = Responder.start(path -> path.equals("/version")
                ? new Responder.Response(
                        200, "application/json", "", "{\"etcdserver\":\"3.6.1\",\"etcdcluster\":\"3.6.0\"}")
                : new Responder.Response(404, "text/plain; charset=utf-8", "", "404 page not found\n"))) {
            assertExplainedByV2(client -> client.endpoints(etcd.endpoint()), "v2 removed");
        }
        try (Responder proxy = Responder.start(
                _ -> new Responder.Response(404, "text/html", "nginx/1.26.0", "<html>Not Found</html>"))) {
            assertExplainedByV2(client -> client.endpoints(proxy.endpoint()), "a proxy or web server");
        }
    }

    @Test
    void endpointWithPathOfApi_isExplained() throws Exception {
        assertThatThrownBy(() -> EtcdV2Client.builder().endpoints("http://127.0.0.1:2379/v2/keys"))
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .satisfies(message -> assertThat(expected("an endpoint with the path of an API"))
                        .contains(anonymous(message)));
    }

    @Test
    void membersWithOnlyHttpUrls_afterHttps_areExplained() throws Exception {
        try (TlsEtcd etcd = TlsEtcd.advertising("http://127.0.0.1:2379", AUTHORITY);
                EtcdV2Client client = Transports.client()
                        .endpoints(etcd.endpoint().toString())
                        .tls(trusting)
                        .build()) {
            assertThatThrownBy(client::sync)
                    .message()
                    .satisfies(message -> assertThat(expected("only http endpoints after https"))
                            .contains(anonymous(message)));
        }
    }

    /**
     * Checks that the v2 and v3 clients fail on every transport with one of the messages that address-mistakes.md lists
     * under these titles.
     */
    private static void assertExplained(Mistake mistake, String... titles) throws Exception {
        assertExplainedByV2(mistake, titles);
        assertExplainedByV3(mistake, titles);
    }

    private static void assertExplainedByV3(Mistake mistake, String... titles) throws Exception {
        for (String transport : V3Clients.TRANSPORTS) {
            EtcdClient.Builder builder = Timeouts.steady(EtcdClient.builder()).transport(transport);
            mistake.make(builder);
            try (EtcdClient client = builder.build()) {
                assertFails(client, transport, titles);
            }
        }
    }

    private static void assertFails(EtcdClient client, String transport, String... titles) throws Exception {
        EtcdException failure =
                catchThrowableOfType(EtcdException.class, () -> client.kv().get("foo"));
        assertThat(expected(titles)).as(transport + ", v3").contains(anonymous(message(failure)));
    }

    /** Checks the error message from the blocking and asynchronous v2 APIs. */
    private static void assertExplainedByV2(Mistake mistake, String... titles) throws Exception {
        for (String transport : Transports.ALL) {
            for (ApiStyle style : ApiStyle.values()) {
                if (!Transports.EVERY_COMBINATION && (style == ApiStyle.BLOCKING) != transport.equals("jetty")) {
                    // To save time, the default build makes blocking calls on Jetty and asynchronous calls on the other
                    // transports.
                    continue;
                }
                EtcdV2Client.Builder builder = Transports.client().transport(transport);
                mistake.make(builder);
                try (EtcdV2Client client = builder.build()) {
                    EtcdException failure = catchThrowableOfType(
                            EtcdException.class, () -> style.keys(client).get("/foo"));

                    assertThat(expected(titles)).as(transport + ", " + style).contains(anonymous(message(failure)));
                }
            }
        }
    }

    /** Returns the messages that address-mistakes.md lists under these titles. */
    private static List<String> expected(String... titles) throws Exception {
        String page = Files.readString(Path.of("src/test/resources/address-mistakes.md"));
        return List.of(titles).stream()
                .map(title -> {
                    var block = Pattern.compile(
                                    Pattern.quote("**" + title + "**") + "\\s+```\\n(.*?)\\n```", Pattern.DOTALL)
                            .matcher(page);
                    return block.find() ? anonymous(block.group(1)) : "nothing about " + title;
                })
                .toList();
    }

    private static String message(EtcdException failure) {
        return String.valueOf(failure.getMessage());
    }

    /**
     * Normalizes the parts of a message that vary: the operation name, ports, dates, the CA name and the etcd version.
     */
    private static String anonymous(String message) {
        return message.replace("GET /v2/keys/foo", "get \"foo\"")
                .replaceAll("127\\.0\\.0\\.1:\\d+", "127.0.0.1")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:]+Z", "DATE")
                .replaceAll("CN=throw-away authority \\w+", "CN=etcd CA")
                .replaceAll("this etcd 3[.\\d]+", "this etcd");
    }

    private static String withScheme(String scheme, URI endpoint) {
        return scheme + "://" + endpoint.getRawAuthority();
    }

    private static Tls tls(SSLContext context) {
        return Tls.of(context, AUTHORITY.trustManager());
    }

    private static String nameOf(CertificateAuthority authority) {
        return authority.certificate().getSubjectX500Principal().getName().substring("CN=".length());
    }

    private static Tls showing(Identity identity, Identity... authorities) {
        String chain = Stream.of(authorities).map(Identity::certificatePem).collect(Collectors.joining());
        try {
            Path file = Files.writeString(
                    Files.createTempFile(dir, "client", ".pem"),
                    identity.certificatePem() + chain + identity.privateKeyPem());
            return trusting.withClientCertificate(file, file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Misconfigures a client in a way that a user might. */
    private interface Mistake {
        void make(ClientBuilder<?, ?> client);
    }
}
