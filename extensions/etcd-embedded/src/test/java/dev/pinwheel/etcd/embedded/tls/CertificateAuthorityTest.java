package dev.pinwheel.etcd.embedded.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the generated certificates, including in JDK TLS handshakes. */
final class CertificateAuthorityTest {
    private final CertificateAuthority authority = CertificateAuthority.create();

    @Test
    void serverCertificate_coversLocalHost() throws Exception {
        X509Certificate certificate = authority.issue(CertificateSpec.server()).certificate();

        assertThat(certificate.getVersion()).isEqualTo(3);
        assertThat(certificate.getSubjectAlternativeNames())
                .containsExactlyInAnyOrder(
                        List.of(2, "localhost"), List.of(7, "127.0.0.1"), List.of(7, "0:0:0:0:0:0:0:1"));
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(certificate.getKeyUsage()).startsWith(true, false);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
        assertThat(certificate.getSerialNumber()).isPositive();
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=localhost");
        assertThatCode(() -> certificate.verify(authority.certificate().getPublicKey()))
                .doesNotThrowAnyException();
    }

    @Test
    void authorityCertificate_isSelfSigned_andMaySign() throws Exception {
        X509Certificate certificate = authority.certificate();

        assertThat(certificate.getBasicConstraints()).isEqualTo(Integer.MAX_VALUE);
        assertThat(certificate.getKeyUsage()).startsWith(false, false, false, false, false, true, true);
        assertThat(certificate.getIssuerX500Principal()).isEqualTo(certificate.getSubjectX500Principal());
        assertThatCode(() -> certificate.verify(certificate.getPublicKey())).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1"})
    void client_trustsServersOfAuthority(String host) throws Exception {
        SSLContext server = authority.serverContext(authority.issue(CertificateSpec.server()));

        assertThatCode(() -> shake(authority.clientContext(), server, host)).doesNotThrowAnyException();
    }

    @Test
    void wrongHost_failsTheHandshake() {
        SSLContext server = authority.serverContext(authority.issue(CertificateSpec.server("elsewhere.test")));

        assertThatCode(() -> shake(authority.clientContext(), server, "elsewhere.test"))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> shake(authority.clientContext(), server, "localhost"))
                .isInstanceOf(SSLHandshakeException.class)
                .hasMessageContaining("localhost");
    }

    @Test
    void unknownAuthority_failsTheHandshake() {
        CertificateAuthority stranger = CertificateAuthority.create();
        SSLContext server = stranger.serverContext(stranger.issue(CertificateSpec.server()));

        assertThatThrownBy(() -> shake(authority.clientContext(), server, "localhost"))
                .isInstanceOf(SSLHandshakeException.class)
                .hasMessageContaining("unable to find valid certification path");
    }

    @Test
    void expiredCertificate_failsTheHandshake() {
        SSLContext old =
                authority.serverContext(authority.issue(CertificateSpec.server().expired()));

        assertThatThrownBy(() -> shake(authority.clientContext(), old, "localhost"))
                .hasRootCauseInstanceOf(CertificateExpiredException.class);
    }

    @Test
    void clientCertificate_ofAuthority_isTrusted() {
        CertificateAuthority stranger = CertificateAuthority.create();
        X509Certificate known =
                authority.issue(CertificateSpec.client("alice, bob")).certificate();
        X509Certificate unknown =
                stranger.issue(CertificateSpec.client("alice")).certificate();
        X509Certificate server = authority.issue(CertificateSpec.server()).certificate();

        assertThat(known.getSubjectX500Principal().getName()).isEqualTo("CN=alice\\, bob");
        assertThatCode(() -> check(known)).doesNotThrowAnyException();
        assertThatThrownBy(() -> check(unknown)).isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> check(server)).isInstanceOf(CertificateException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two words", "a..b", "umläut", "999.1.1.1", ":::"})
    void invalidHosts_areRefused(String host) {
        assertThatThrownBy(() -> CertificateSpec.server("localhost", host))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(host);
    }

    @Test
    void toString_containsNoKey() {
        Identity identity = authority.issue(CertificateSpec.client("alice"));

        assertThat(identity).hasToString("CN=alice");
        assertThat(authority.toString()).startsWith("CN=throw-away authority ");
        assertThat(CertificateSpec.server("a.test")).hasToString("SERVER a.test [a.test]");
    }

    private void check(X509Certificate client) throws CertificateException {
        authority.trustManager().checkClientTrusted(new X509Certificate[] {client}, "EC");
    }

    private static void shake(SSLContext client, SSLContext server, String host) throws Exception {
        SSLEngine connecting = client.createSSLEngine(host, 1);
        connecting.setUseClientMode(true);
        var parameters = connecting.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        connecting.setSSLParameters(parameters);
        SSLEngine accepting = server.createSSLEngine();
        accepting.setUseClientMode(false);
        new InMemoryHandshake(connecting, accepting).run();
    }
}
