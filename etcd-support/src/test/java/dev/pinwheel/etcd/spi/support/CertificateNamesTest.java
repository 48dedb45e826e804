package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the hostname verification that all transports share (T1.5). */
class CertificateNamesTest {
    /**
     * A certificate with the common name common.example.com, and the subject alternative names etcd.example.com,
     * *.cluster.example.com, 10.0.0.1 and fd00::1.
     */
    private static final X509Certificate WITH_NAMES = certificate("""
        -----BEGIN CERTIFICATE-----
        MIIB3zCCAYWgAwIBAgIUaFCwHgJA/OCmkEBdWoEWU57tBOIwCgYIKoZIzj0EAwIw
        HTEbMBkGA1UEAwwSY29tbW9uLmV4YW1wbGUuY29tMCAXDTI2MTIxNzExMDE0N1oY
        DzIxMjYxMTIzMTEwMTQ3WjAdMRswGQYDVQQDDBJjb21tb24uZXhhbXBsZS5jb20w
        WTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAT+hfVQUKn0wEOzz9mTJv5oRFQcAe39
        PspM9Bmvzsak2f796CizvFSFVd7po2VobFF3bLvtZqOYo91VmojDtCJvo4GgMIGd
        MB0GA1UdDgQWBBQb6eFCkiPKsplDI6A9cJiQaW08ajAfBgNVHSMEGDAWgBQb6eFC
        kiPKsplDI6A9cJiQaW08ajAPBgNVHRMBAf8EBTADAQH/MEoGA1UdEQRDMEGCEGV0
        Y2QuZXhhbXBsZS5jb22CFSouY2x1c3Rlci5leGFtcGxlLmNvbYcECgAAAYcQ/QAA
        AAAAAAAAAAAAAAAAATAKBggqhkjOPQQDAgNIADBFAiBa8hsjvC2+u+OD5AsqE9J+
        DEeveTq+O/ZNyyYmyHFlVQIhAPDicDG2X9t+XQ4bDQ+9HFr5hf7Sl93l/Q6SGcPn
        ByS5
        -----END CERTIFICATE-----
        """);

    /** A certificate with the common name etcd.example.com, and no subject alternative names. */
    private static final X509Certificate COMMON_NAME_ONLY = certificate("""
        -----BEGIN CERTIFICATE-----
        MIIBmTCCAUCgAwIBAgIUU7xZymXVBR/17TDCDltlkEZAFnowCgYIKoZIzj0EAwIw
        GzEZMBcGA1UEAwwQZXRjZC5leGFtcGxlLmNvbTAgFw0yNjEyMTcxMTAxMzhaGA8y
        MTI2MTEyMzExMDEzOFowGzEZMBcGA1UEAwwQZXRjZC5leGFtcGxlLmNvbTBZMBMG
        ByqGSM49AgEGCCqGSM49AwEHA0IABANVi2NlD4Jg8XwgqMECGvUFCoEFfMpPM8Zq
        C1UxMDJxuW+jzyq6LfNfA43220+M6Khos5gzKlaMhKUXjs3OIb2jYDBeMB0GA1Ud
        DgQWBBQiyOU6YcNK7T5zCtfUlPSWP3UwBzAfBgNVHSMEGDAWgBQiyOU6YcNK7T5z
        CtfUlPSWP3UwBzAPBgNVHRMBAf8EBTADAQH/MAsGA1UdDwQEAwIHgDAKBggqhkjO
        PQQDAgNHADBEAiBxv4OpSc43Wh09P7Ady9BqZl6vlawOm7NKq6oaiwS8NwIgeMq0
        RmG0ZVDZq+X4zbOooiDRQGspWaWX6rSL/aEIUo0=
        -----END CERTIFICATE-----
        """);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd.example.com",
                "ETCD.Example.com.",
                "a.cluster.example.com",
                "10.0.0.1",
                "fd00::1",
                "[fd00:0:0::1]",
                "fd00::1%eth0"
            })
    void verify_hostAmongTheNames_accepts(String host) {
        assertThatCode(() -> CertificateNames.verify(host, WITH_NAMES)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "common.example.com",
                "example.com",
                "other.example.com",
                "cluster.example.com",
                ".cluster.example.com",
                "a.b.cluster.example.com",
                "*.example.com",
                "localhost",
                "10.0.0.2",
                "10.0.0.999",
                "fd00::2",
                "::ffff:10.0.0.2",
                "a:b"
            })
    void verify_hostNotAmongTheNames_refuses(String host) {
        assertThatThrownBy(() -> CertificateNames.verify(host, WITH_NAMES))
                .isInstanceOf(SSLPeerUnverifiedException.class)
                .hasMessageContaining("not valid for the host " + host)
                .hasMessageContaining("etcd.example.com, *.cluster.example.com, 10.0.0.1, fd00:0:0:0:0:0:0:1");
    }

    @Test
    void verify_onlyTheCommonNameMatches_refuses() {
        assertThatThrownBy(() -> CertificateNames.verify("etcd.example.com", COMMON_NAME_ONLY))
                .isInstanceOf(SSLPeerUnverifiedException.class)
                .hasMessageContaining("no subject alternative names");
    }

    private static X509Certificate certificate(String pem) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
        } catch (CertificateException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }
}
