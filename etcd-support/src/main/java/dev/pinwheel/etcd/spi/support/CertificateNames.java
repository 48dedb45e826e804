package dev.pinwheel.etcd.spi.support;

import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks that a server's certificate was issued for the host that the client asked for.
 *
 * <p>Only subject alternative names are checked, never the common name. A leading {@code *} wildcard matches exactly
 * one label. IP addresses must match exactly.
 *
 * <p>Adapters call this after every handshake, because a custom trust manager may validate the certificate chain
 * without verifying the hostname.
 */
public final class CertificateNames {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private CertificateNames() {}

    /**
     * Checks the certificate that the server presented in a completed handshake.
     *
     * @param host the host of the request's URI; an IPv6 address may be in brackets
     * @param session the session of the connection
     * @throws SSLPeerUnverifiedException if the certificate is not valid for the host, or if there is none
     */
    public static void verify(String host, SSLSession session) throws SSLPeerUnverifiedException {
        Certificate[] chain = session.getPeerCertificates();
        if (!(chain[0] instanceof X509Certificate certificate)) {
            throw new SSLPeerUnverifiedException("the server at " + host + " presented no X.509 certificate");
        }
        verify(host, certificate);
    }

    /**
     * Checks a server's certificate.
     *
     * @param host the host of the request's URI; an IPv6 address may be in brackets
     * @param certificate the server's own certificate
     * @throws SSLPeerUnverifiedException if the certificate is not valid for the host
     */
    public static void verify(String host, X509Certificate certificate) throws SSLPeerUnverifiedException {
        String asked = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        boolean address = HttpUris.isAddress(asked);
        List<String> names = namesIn(certificate, DNS_NAME);
        List<String> addresses = namesIn(certificate, IP_ADDRESS);
        boolean valid = address
                ? addresses.stream().anyMatch(allowed -> isSameAddress(asked, allowed))
                : names.stream().anyMatch(allowed -> matches(asked, allowed));
        if (!valid) {
            throw new SSLPeerUnverifiedException(
                    "the server's certificate is not valid for the host " + asked + ": " + describe(names, addresses));
        }
    }

    private static List<String> namesIn(X509Certificate certificate, int type) throws SSLPeerUnverifiedException {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            return all == null
                    ? List.of()
                    : all.stream()
                            .filter(name -> name.get(0).equals(type))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException malformed) {
            throw new SSLPeerUnverifiedException(
                    "failed to parse the subject alternative names in the server's certificate", malformed);
        }
    }

    private static boolean isSameAddress(String asked, String allowed) {
        try {
            // Strip the zone ID of a link-local address, because certificates do not include it.
            return InetAddress.ofLiteral(asked.replaceFirst("%.*", "")).equals(InetAddress.ofLiteral(allowed));
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private static boolean matches(String asked, String allowed) {
        String host = normalized(asked);
        String name = normalized(allowed);
        if (!name.startsWith("*.")) {
            return host.equals(name);
        }
        int firstDot = host.indexOf('.');
        return firstDot > 0 && host.substring(firstDot).equals(name.substring(1));
    }

    private static String normalized(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    private static String describe(List<String> names, List<String> addresses) {
        if (names.isEmpty() && addresses.isEmpty()) {
            return "it has no subject alternative names, and the common name is ignored."
                    + " Reissue the certificate with the host as a subject alternative name";
        }
        String all = Stream.concat(names.stream(), addresses.stream()).collect(Collectors.joining(", "));
        // Keep "it is valid for A, B;", including the semicolon: etcd-core's TlsFailures parses the names from it.
        return "it is valid for " + ServerText.printable(all)
                + "; use one of these in the endpoint URL, or reissue the certificate to include the host";
    }
}
