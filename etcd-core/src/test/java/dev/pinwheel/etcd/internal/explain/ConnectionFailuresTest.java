package dev.pinwheel.etcd.internal.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateParsingException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the messages for connection failures (E11). {@code AddressMistakesTest} in etcd-tests uses real servers. */
class ConnectionFailuresTest {
    private static final URI PLAIN = URI.create("http://etcd-1:2379/v2/keys/foo");
    private static final URI SECURE = URI.create("https://etcd-1:2379/v2/keys/foo");

    @Test
    void unknownProxyHost_isNotBlamedOnTheEndpoint() {
        TransportException failure = new TransportException(
                        Kind.CONNECT_FAILED, true, "", new UnknownHostException("squid"))
                .viaProxy("squid", 3128);

        assertThat(ConnectionFailures.explain(PLAIN, failure, false, Optional.empty(), Optional.empty()))
                .isEqualTo("cannot connect: unknown host squid. Check the hostname and DNS (via proxy squid:3128)");
    }

    @Test // E11.2
    void proxyRejection_isNamedWithoutAdvice() {
        assertThat(explainViaProxy(new IOException("Unexpected response code for CONNECT: 403")))
                .isEqualTo("cannot connect: Unexpected response code for CONNECT: 403 (via proxy squid:3128)");
    }

    @Test // E11.2
    void tunnelClosedByTheServer_stillSuggestsTls() {
        for (IOException closed : List.of(
                new EOFException(),
                new IOException("Broken pipe"),
                new IOException("unexpected end of stream", new EOFException()))) {
            assertThat(explainViaProxy(closed)).contains("If it expects TLS", "(via proxy squid:3128)");
        }
    }

    private static String explainViaProxy(IOException cause) {
        TransportException failure =
                new TransportException(Kind.CONNECT_FAILED, true, "", cause).viaProxy("squid", 3128);
        return ConnectionFailures.explain(PLAIN, failure, false, Optional.empty(), Optional.empty());
    }

    @Test
    void connectTimeout_isNamed() {
        assertThat(explain(PLAIN, Kind.CONNECT_TIMEOUT, new SocketTimeoutException()))
                .contains("the connect timeout");
    }

    @Test
    void linkageError_pointsToVersionConflict() {
        Exception wrapped = new IOException(new NoClassDefFoundError("okio/Socket"));
        for (Kind kind : List.of(Kind.OTHER, Kind.CONNECT_FAILED, Kind.TLS, Kind.CONNECTION_LOST)) {
            assertThat(explain(SECURE, kind, wrapped))
                    .contains("NoClassDefFoundError: okio/Socket", "version conflict");
            assertThat(ConnectionFailures.isEndedByServer(new TransportException(kind, true, "", wrapped)))
                    .isFalse();
        }
    }

    @Test
    void unknownHost_isNamed() {
        assertThat(explain(PLAIN, Kind.CONNECT_FAILED, new UnknownHostException("etcd-1")))
                .isEqualTo("cannot connect: unknown host etcd-1. Check the hostname and DNS");
    }

    @Test
    void refusedConnection_keepsTheStacksMessage() {
        assertThat(explain(PLAIN, Kind.CONNECT_FAILED, new ConnectException("Connection refused")))
                .isEqualTo("cannot connect: Connection refused");
        assertThat(explain(PLAIN, Kind.CONNECT_FAILED, new ConnectException()))
                .isEqualTo("cannot connect: ConnectException");
    }

    /**
     * Like a broken pipe, these errors are plain SocketExceptions. However, they occur before any connection exists.
     */
    @ParameterizedTest
    @ValueSource(strings = {"Network is unreachable", "Too many open files", "Das Netzwerk ist nicht erreichbar"})
    void localSocketError_isNoLostConnection(String message) {
        assertThat(explain(PLAIN, Kind.CONNECT_FAILED, new SocketException(message)))
                .isEqualTo("cannot connect: " + message);
    }

    @Test
    void refusedConnectionWithoutPort_suggestsOne() {
        TransportException refused =
                new TransportException(Kind.CONNECT_FAILED, true, "", new ConnectException("Connection refused"));

        assertThat(ConnectionFailures.explain(
                        URI.create("http://localhost/v3"), refused, false, Optional.empty(), Optional.empty()))
                .isEqualTo("cannot connect: Connection refused. The endpoint has no port; etcd's default is 2379");
        assertThat(ConnectionFailures.explain(PLAIN, refused, false, Optional.empty(), Optional.empty()))
                .isEqualTo("cannot connect: Connection refused");
    }

    @Test
    void lostFirstConnection_suggestsAnotherAddress() {
        TransportException lost = new TransportException(Kind.CONNECTION_LOST, false, "", new EOFException());

        assertThat(ConnectionFailures.explain(PLAIN, lost, false, Optional.empty(), Optional.empty()))
                .endsWith(
                        "an etcd member is running behind it. If it expects TLS on this port, use https://etcd-1:2379");
        assertThat(ConnectionFailures.explain(SECURE, lost, false, Optional.empty(), Optional.empty()))
                .endsWith("pass one with tls(...)");
        assertThat(ConnectionFailures.explain(PLAIN, lost, true, Optional.empty(), Optional.empty()))
                .isEqualTo("the connection was lost before the response was complete");
    }

    /**
     * Apache HttpClient, Jetty and OkHttp throw these exceptions if an HTTP/2 connection closes before the first
     * response.
     */
    @Test
    void endBeforeTheFirstResponse_isAlwaysExplainedInTheSameWay() {
        for (Throwable cause : List.of(
                new IOException("the server closed the connection before it sent its settings"),
                new ClosedChannelException(),
                new SocketException("Broken pipe"))) {
            assertThat(explain(PLAIN, Kind.CONNECT_FAILED, cause))
                    .isEqualTo(
                            "the connection was lost before the response was complete" + ConnectionFailures.IF_BALANCER
                                    + ". If it expects TLS on this port, use https://etcd-1:2379");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Received fatal alert: bad_certificate",
                "(certificate_required) Received fatal alert: certificate_required",
                "Received fatal alert: unknown_ca"
            })
    void certificateAlert_isAboutTheClientsCertificate(String alert) {
        assertThat(explain(SECURE, Kind.TLS, new SSLHandshakeException(alert)))
                .contains("the server rejected this client's certificate, or the client has none");
    }

    @Test
    void otherAlert_keepsTheStacksMessage() {
        assertThat(explain(SECURE, Kind.TLS, new SSLHandshakeException("Received fatal alert: protocol_version")))
                .endsWith("SSLHandshakeException: Received fatal alert: protocol_version");
    }

    @Test
    void refusedHandshake_suggestsAClientCertificate() {
        assertThat(explain(SECURE, Kind.TLS, new SSLHandshakeException("Received fatal alert: handshake_failure")))
                .contains("If it requires a client certificate, pass one with tls(...)");
    }

    @Test
    void plainTextServer_isRecognised() {
        assertThat(explain(SECURE, Kind.TLS, new SSLException("Unsupported or unrecognized SSL message")))
                .contains("does not speak TLS on this port. Use http://etcd-1:2379");
    }

    @Test
    void resetDuringTheHandshake_namesBothCauses() {
        IOException reset = new SSLException("readHandshakeRecord", new IOException("Broken pipe"));

        assertThat(explain(SECURE, Kind.TLS, reset)).contains("pass one with tls(...)", "use http://etcd-1:2379");
    }

    @Test
    void expiryFoundByTheUsersTrustManager_isExplained() {
        SSLHandshakeException expired = new SSLHandshakeException("refused");
        expired.initCause(new CertificateExpiredException("NotAfter: Sat Nov 21 10:00:00 UTC 2026"));

        assertThat(explain(SECURE, Kind.TLS, expired))
                .endsWith("the server's certificate has expired or is not yet valid (NotAfter: Sat Nov 21"
                        + " 10:00:00 UTC 2026). Renew it on the server, or check the server and client clocks");
    }

    @Test
    void unreadableCertificateOfTheServer_isExplained() {
        SSLException failed = new SSLException("Failed to parse", new CertificateParsingException("Empty issuer DN"));
        assertThat(explain(SECURE, Kind.TLS, failed))
                .endsWith("Java cannot read the server's certificate: Empty issuer DN");
    }

    @Test
    void unreadableKeyStore_isNoClosedConnection() {
        Exception store = new NoSuchAlgorithmException("no context", new IOException("wrong password"));
        assertThat(explain(SECURE, Kind.TLS, new SSLException("check the properties", store)))
                .endsWith("check the properties");
    }

    @Test
    void hostRefusedByTheHttpStack_isExplained() {
        assertThat(explain(SECURE, Kind.TLS, new SSLPeerUnverifiedException("Hostname etcd-1 not verified")))
                .contains("not valid for the host etcd-1");
    }

    private static String explain(URI asked, Kind kind, Throwable cause) {
        return ConnectionFailures.explain(
                asked, new TransportException(kind, true, "", cause), false, Optional.empty(), Optional.empty());
    }
}
