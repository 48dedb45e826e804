package dev.pinwheel.etcd.internal.explain;

import dev.pinwheel.etcd.pem.CertificateRequests;
import dev.pinwheel.etcd.pem.PemContexts;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.support.HttpUris;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Explains why a server refuses the client's certificate. Many servers send no reason, or close the connection so
 * quickly that it is lost. But the client knows whether the server has asked for a certificate, and which one it has
 * shown, if it comes from a file.
 */
public final class ClientCertificates {
    private static final int HTTPS_PORT = 443;

    private final Optional<CertificateRequests> requests;
    private final Optional<Optional<X509Certificate>> shown;

    /**
     * Finds out what a server has asked.
     *
     * @param server the URI of the request
     * @param tls the context of https connections, unless it is that of the platform
     */
    public ClientCertificates(URI server, Optional<String> serverName, Optional<SSLContext> tls) {
        int port = server.getPort() < 0 ? HTTPS_PORT : server.getPort();
        requests = tls.filter(context -> server.getScheme().equalsIgnoreCase("https"))
                .flatMap(PemContexts::certificateRequests);
        shown = requests.flatMap(all -> all.shownTo(serverName.orElse(HttpUris.host(server)), port));
    }

    /** Returns whether it is certain that the server has not asked for a certificate. */
    boolean isUnasked() {
        return requests.isPresent() && shown.isEmpty();
    }

    /** Returns whether the client has shown a certificate, or may have, because its TLS context is the user's own. */
    public boolean mayBeShown() {
        return requests.isEmpty() || shown.flatMap(certificate -> certificate).isPresent();
    }

    /**
     * Returns what is wrong with the certificate; empty if the server has not asked for one.
     *
     * @param isRefused whether the server has probably refused the client. If not, only an outdated certificate counts
     */
    Optional<String> problem(boolean isRefused) {
        if (shown.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> missing = isRefused
                ? Optional.of("the server requires a client certificate; pass one with tls(…)")
                : Optional.empty();
        return shown.get().map(certificate -> problem(certificate, isRefused)).orElse(missing);
    }

    private static Optional<String> problem(X509Certificate certificate, boolean isRefused) {
        String name = "this client's certificate "
                + ServerText.printable(certificate.getSubjectX500Principal().getName());
        Instant begin = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        Instant now = Instant.now();
        if (now.isAfter(end)) {
            return Optional.of(name + " expired at " + end + "; renew it");
        }
        if (now.isBefore(begin)) {
            return Optional.of(name + " is not valid before " + begin + "; check the clocks of server and client");
        }
        return isRefused
                ? Optional.of("the server does not accept " + name
                        + "; use one from an authority in the server's --trusted-ca-file")
                : Optional.empty();
    }
}
