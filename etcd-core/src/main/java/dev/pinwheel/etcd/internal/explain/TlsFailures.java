package dev.pinwheel.etcd.internal.explain;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.support.HttpUris;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Explains why a TLS handshake failed, from the exceptions of the JDK that every HTTP stack passes on. */
final class TlsFailures {
    private static final String RENEW = "; renew it on the server";

    /** The JDK has no type for a wrong host. */
    private static final Pattern WRONG_HOST = Pattern.compile("No (subject alternative|name matching) .*");

    /** What servers send when they do not accept the client's certificate, or miss one. */
    private static final Pattern CLIENT_CERTIFICATE =
            Pattern.compile(".*fatal alert: (.*certificate.*|unknown_ca|access_denied)");

    /** A server without TLS responds in plain text, or closes the connection. Each HTTP stack has its own words. */
    private static final Pattern NOT_TLS = Pattern.compile("Unsupported or unrecognized SSL message"
            + "|TLS handshake failed"
            + "|the server closed the connection during the TLS handshake");

    private TlsFailures() {}

    /** Returns the cause and the fix. */
    static String explain(
            URI asked,
            Optional<String> serverName,
            TransportException failure,
            boolean hasResponded,
            ClientCertificates certificates) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure.getCause(); cause != null && !causes.contains(cause); cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes.stream()
                .flatMap(cause -> certificateProblem(asked, serverName, cause, certificates).stream())
                .findFirst()
                .or(() -> certificates.problem(!hasResponded))
                .orElseGet(() -> otherProblem(asked, causes, !hasResponded && certificates.isUnasked()));
    }

    private static Optional<String> certificateProblem(
            URI asked, Optional<String> serverName, Throwable cause, ClientCertificates certificates) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof CertPathValidatorException invalid) {
            return outdated(invalid);
        }
        if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
            return Optional.of("the server's certificate is outdated (" + ServerText.printable(message) + ")" + RENEW);
        }
        if (cause instanceof CertPathBuilderException) {
            return Optional.of("the server's certificate is from an authority that this client does not trust;"
                    + " pass the CA with tls(…)");
        }
        if (message.startsWith("Illegal given domain name")) {
            return Optional.of("Java cannot verify a certificate for the host "
                    + serverName.orElse(HttpUris.host(asked)) + "; use a host name without an underscore");
        }
        if (cause instanceof SSLPeerUnverifiedException
                || (cause instanceof CertificateException
                        && WRONG_HOST.matcher(message).matches())) {
            return Optional.of(wrongName(asked, serverName));
        }
        if (cause instanceof SSLException && CLIENT_CERTIFICATE.matcher(message).matches()) {
            return certificates
                    .problem(true)
                    .or(() ->
                            Optional.of("the server does not accept this client's certificate, or the client has none;"
                                    + " pass one from an authority in the server's --trusted-ca-file with tls(…)"));
        }
        return Optional.empty();
    }

    private static String wrongName(URI asked, Optional<String> serverName) {
        return serverName
                .map(name -> "the server's certificate is not valid for the server name " + name
                        + "; pass one of its subject alternative names to Tls.withServerName(…)")
                .orElseGet(
                        () -> "the server's certificate is not valid for the host " + HttpUris.host(asked)
                                + "; use a host that it names, or issue one with this host as a subject alternative name, or pass its name to Tls.withServerName(…)");
    }

    private static Optional<String> outdated(CertPathValidatorException invalid) {
        boolean isExpired = invalid.getReason() == BasicReason.EXPIRED;
        boolean isKnown = invalid.getCertPath() != null && invalid.getIndex() >= 0;
        if (!isKnown || !(isExpired || invalid.getReason() == BasicReason.NOT_YET_VALID)) {
            return Optional.empty();
        }
        X509Certificate certificate =
                (X509Certificate) invalid.getCertPath().getCertificates().get(invalid.getIndex());
        String name = "the server's certificate "
                + ServerText.printable(certificate.getSubjectX500Principal().getName());
        return Optional.of(
                isExpired
                        ? name + " expired at " + certificate.getNotAfter().toInstant() + RENEW
                        : name + " is not valid before "
                                + certificate.getNotBefore().toInstant() + "; check the clocks of server and client");
    }

    private static String otherProblem(URI asked, List<Throwable> causes, boolean isUnasked) {
        if (causes.isEmpty()) {
            return "the HTTP stack does not say why";
        }
        String plain = "use " + ConnectionFailures.origin("http", asked);
        Throwable last = causes.get(causes.size() - 1);
        boolean isInternalError = last instanceof IOException && !(last instanceof SSLException);
        if (last instanceof EOFException
                || (isInternalError && isUnasked)
                || NOT_TLS.matcher(String.valueOf(last.getMessage())).matches()) {
            return "the server does not speak TLS on this port; " + plain + ", or start etcd with --cert-file";
        }
        if (isInternalError) {
            return "the server ended the connection; if it requires a client certificate, pass one with tls(…);"
                    + " if it does not speak TLS on this port, " + plain;
        }
        if (String.valueOf(last.getMessage()).endsWith("fatal alert: handshake_failure")) {
            return "the server refused the handshake; if it requires a client certificate, pass one with tls(…); if not,"
                    + " check which versions of TLS and which ciphers it accepts";
        }
        return ServerText.printable(causes.get(0).toString());
    }
}
