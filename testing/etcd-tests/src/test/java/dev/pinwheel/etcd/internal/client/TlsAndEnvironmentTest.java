package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.embedded.tls.PemFiles;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.support.DefaultTls;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how {@link Tls} settings in code combine with the {@code ETCDCTL_*} environment variables, over real sockets.
 *
 * <p>The code, the environment and the JVM each trust a different CA, and there is one server per CA. The code
 * configures Ann's client certificate, and the environment configures Bob's.
 *
 * <p>A JVM cannot change its own environment, so this test lives in the builder's package and passes the variables in
 * directly.
 */
@Isolated("changes the JVM's trust store")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TlsAndEnvironmentTest {
    private final CertificateAuthority codeCa = CertificateAuthority.create();
    private final Identity ann = codeCa.issue(CertificateSpec.client("ann"));
    private final Map<String, IdentityServer> servers = new LinkedHashMap<>();
    private final Properties systemProperties =
            (Properties) System.getProperties().clone();
    private SSLContext defaultContext;
    private PemFiles code;
    private PemFiles environment;

    /** A server whose certificate is issued by {@code codeCa} and is valid only for etcd.test. */
    @AutoClose
    private IdentityServer named;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        CertificateAuthority environmentCa = CertificateAuthority.create();
        CertificateAuthority jvmCa = CertificateAuthority.create();
        code = PemFiles.write(dir.resolve("code"), codeCa, ann);
        environment = PemFiles.write(dir.resolve("env"), environmentCa, codeCa.issue(CertificateSpec.client("bob")));
        servers.put("code", server(codeCa, "127.0.0.1"));
        servers.put("env", server(environmentCa, "127.0.0.1"));
        servers.put("jvm", server(jvmCa, "127.0.0.1"));
        named = server(codeCa);

        // Initialize the default SSLContext before replacing the trust store, because it loads its CAs only once and
        // later tests need the real ones. As a result, it trusts none of this test's servers.
        defaultContext = SSLContext.getDefault();
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", jvmCa.certificate());
        try (OutputStream out = Files.newOutputStream(dir.resolve("jvm.jks"))) {
            store.store(out, "secret".toCharArray());
        }
        System.setProperty("javax.net.ssl.trustStore", dir.resolve("jvm.jks").toString());
        System.setProperty("javax.net.ssl.trustStorePassword", "secret");
    }

    private IdentityServer server(CertificateAuthority issuer, String... addresses) throws Exception {
        return new IdentityServer(codeCa.serverContext(issuer.issue(CertificateSpec.server("etcd.test", addresses))));
    }

    @AfterAll
    void stop() {
        System.setProperties(systemProperties);
        servers.values().forEach(IdentityServer::close);
    }

    /**
     * Each table cell lists the successful connections as {@code user@server}, followed by a keyword for each logged
     * warning.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # in the code        | no variable | CACERT             | CERT, KEY      | all three
            nothing              | ''          | nobody@env         | bob@jvm        | bob@env
            CA                   | nobody@code | nobody@env         | bob@code       | bob@env
            CA, cert             | ann@code    | ann@env            | bob@code       | bob@env
            server name          | ann@code    | ann@env            | bob@code       | bob@env
            any host             | ann@code    | ann@env hosts      | bob@code hosts | bob@env hosts
            context              | ann@code    | nobody@env context | refused        | bob@env
            context, trust       | ann@code    | nobody@env context | bob@code       | bob@env
            context, trust, cert | ann@code    | ann@env            | bob@code       | bob@env
            default context      | ''          | nobody@env context | bob@jvm        | bob@env
            """)
    void variable_replacesOnlyItsOwnPart(String form, String none, String ca, String certificate, String all) {
        assertThat(List.of("", "CACERT", "CERT KEY", "CACERT CERT KEY"))
                .map(variables -> result(form, variables))
                .containsExactly(none, ca, certificate, all);
        for (String half : List.of("CERT", "KEY", "CACERT CERT", "CACERT KEY")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> builder(form, half))
                    .withMessageContaining("needs both");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "server name, ENDPOINTS, true",
        "server name, CERT KEY, true",
        "server name, ENDPOINTS CERT KEY, false",
        "any host, ENDPOINTS, true",
        "any host, CERT KEY, false"
    })
    void hostnameOverride_survivesOnlySomeVariables(String form, String variables, boolean isAccepted) {
        assertThat(userAt(named, builder(form, variables)).isPresent()).isEqualTo(isAccepted);
    }

    @Test
    void ownContextAsTheDefault_isRefusedWithBothRemedies() {
        SSLContext.setDefault(codeCa.clientContext());
        try {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> builder("default context", "CERT KEY"))
                    .withMessageContainingAll("Set ETCDCTL_CACERT", "Tls.of(context, trustManager)");
        } finally {
            SSLContext.setDefault(defaultContext);
        }
    }

    @Test
    void ownDefaultContextWithoutTls_isReplacedWithAWarning() {
        SSLContext.setDefault(codeCa.clientContext());
        try {
            assertThat(result("nothing", "CERT KEY"))
                    .startsWith("bob@jvm WARNING")
                    .containsOnlyOnce("SSLContext.setDefault");
        } finally {
            SSLContext.setDefault(defaultContext);
        }
    }

    @Test
    void keyStoreOfTheJvm_isReplacedWithAWarning() {
        System.setProperty("javax.net.ssl.keyStore", "client.p12");
        try (ClientLog log = new ClientLog()) {
            builder("nothing", "ENDPOINTS CACERT").build().close();

            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("WARNING"))
                    .singleElement()
                    .asString()
                    .contains("javax.net.ssl.keyStore", "will not present a certificate");
        } finally {
            System.clearProperty("javax.net.ssl.keyStore");
        }
    }

    @Test
    void tlsOfTransportOptions_replacesVariablesWithAWarning() {
        TlsConfig own = new TlsConfig(codeCa.clientContext(ann), codeCa.trustManager(), false);
        try (ClientLog log = new ClientLog()) {
            EtcdV2Client.Builder builder =
                    builder("nothing", "CACERT CERT KEY").transportOptions(options -> options.tls(own));

            assertThat(userAt(named, builder)).contains("ann");
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("WARNING transportOptions"))
                    .hasSize(1);
        }
    }

    @ParameterizedTest // F1.4
    @CsvSource(delimiter = '|', textBlock = """
            nothing | CACERT   | , unset ETCDCTL_CACERT
            nothing | CERT KEY | , unset ETCDCTL_CERT and ETCDCTL_KEY
            CA      | CACERT   | ''
            """)
    void httpEndpoint_isRejected_andNamesTheVariablesThatTurnOnTls(String form, String variables, String advice) {
        EtcdV2Client.Builder builder = builder(form, variables);
        String fix = "Use https://" + advice + ", or call";

        try (EtcdV2Client client = builder.endpoints("a").build()) {
            assertThatThrownBy(() -> client.setEndpoints("http://a")).hasMessageContaining(fix);
        }
        assertThatThrownBy(builder.endpoints("http://a")::build).hasMessageContaining(fix);
    }

    @Test // F1.4
    void httpEndpointFromTheEnvironment_withTlsInTheCode_namesTheVariable() {
        EtcdV2Client.Builder builder = builder("CA", "");
        ((SharedClientBuilder<?, ?>) builder).fromEnvironment(Map.of("ETCDCTL_ENDPOINTS", "http://a"));

        assertThatThrownBy(builder::build).hasMessageContaining("Use https:// in ETCDCTL_ENDPOINTS, or call");
    }

    private String result(String form, String variables) {
        try (ClientLog log = new ClientLog()) {
            EtcdV2Client.Builder builder = builder(form, variables);
            List<String> words = new ArrayList<>();
            servers.forEach((name, server) -> userAt(server, builder).ifPresent(user -> words.add(user + "@" + name)));
            log.lines().stream()
                    .filter(line -> line.startsWith("WARNING ETCDCTL"))
                    .map(line -> line.replaceFirst(".*SSLContext.*will not present a certificate.*", "context"))
                    .map(line -> line.replaceFirst(".*overrides withoutHostnameVerification.*", "hosts"))
                    .forEach(words::add);
            return String.join(" ", words);
        } catch (IllegalArgumentException refusal) {
            assertThat(refusal).hasMessageContaining("cannot tell which CAs");
            return "refused";
        }
    }

    private static Optional<String> userAt(IdentityServer server, EtcdV2Client.Builder builder) {
        try (EtcdV2Client client = builder.endpoints(server.endpoint()).build()) {
            return Optional.of(client.keys().get("/user").node().value());
        } catch (ClusterException refusal) {
            assertThat(refusal).hasMessageContaining("certificate");
            return Optional.empty();
        }
    }

    private EtcdV2Client.Builder builder(String form, String variables) {
        EtcdV2Client.Builder builder = EtcdV2Client.builder()
                .transport("okhttp")
                .responseTimeout(Duration.ofSeconds(30))
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO);
        if (!form.equals("nothing")) {
            builder.tls(tls(form));
        }
        Map<String, String> values = new HashMap<>(Map.of(
                "ETCDCTL_ENDPOINTS", named.endpoint(),
                "ETCDCTL_CACERT", environment.authority().toString(),
                "ETCDCTL_CERT", environment.certificate().toString(),
                "ETCDCTL_KEY", environment.privateKey().toString()));
        List<String> set = List.of(variables.split(" ", -1));
        values.keySet().removeIf(name -> !set.contains(name.replace("ETCDCTL_", "")));
        ((SharedClientBuilder<?, ?>) builder).fromEnvironment(values);
        return builder;
    }

    private Tls tls(String form) {
        return switch (form) {
            case "CA" -> Tls.trusting(code.authority());
            case "CA, cert" -> tls("CA").withClientCertificate(code.certificate(), code.privateKey());
            case "server name" -> tls("CA, cert").withServerName("etcd.test");
            case "any host" -> tls("CA, cert").withoutHostnameVerification();
            case "context" -> Tls.of(codeCa.clientContext(ann));
            case "context, trust" -> Tls.of(codeCa.clientContext(ann), codeCa.trustManager());
            case "context, trust, cert" ->
                Tls.of(codeCa.clientContext(), codeCa.trustManager())
                        .withClientCertificate(code.certificate(), code.privateKey());
            case "default context" -> Tls.of(DefaultTls.context());
            default -> throw new AssertionError(form);
        };
    }
}
