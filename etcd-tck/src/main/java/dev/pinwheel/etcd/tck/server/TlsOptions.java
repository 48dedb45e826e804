package dev.pinwheel.etcd.tck.server;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/**
 * The TLS options of a server.
 *
 * @param context provides the server's certificate, and verifies client certificates
 * @param needsClientCertificate whether a client without a certificate is turned away
 * @param versions the versions of TLS, such as "TLSv1.3"; none for the context's own choice
 * @param protocols the ALPN protocols, in order of preference; none for no ALPN at all
 */
public record TlsOptions(
        SSLContext context, boolean needsClientCertificate, List<String> versions, List<String> protocols) {
    private static final int BACKLOG = 2_000;

    public TlsOptions {
        versions = List.copyOf(versions);
        protocols = List.copyOf(protocols);
    }

    /** Allows any version, and needs neither a client certificate nor ALPN. */
    public static TlsOptions of(SSLContext context) {
        return new TlsOptions(context, false, List.of(), List.of());
    }

    public TlsOptions needingClientCertificate() {
        return new TlsOptions(context, true, versions, protocols);
    }

    /** Allows only one version, such as "TLSv1.2". */
    public TlsOptions version(String version) {
        return new TlsOptions(context, needsClientCertificate, List.of(version), protocols);
    }

    /** Accepts these protocols by ALPN, such as "h2". */
    public TlsOptions agreeingTo(String... names) {
        return new TlsOptions(context, needsClientCertificate, versions, List.of(names));
    }

    ServerSocket listen(Host host) throws IOException {
        SSLServerSocket socket =
                (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0, BACKLOG, host.address());
        socket.setSSLParameters(configure(socket.getSSLParameters()));
        return socket;
    }

    Socket wrap(Socket accepted) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(accepted, null, true);
        socket.setSSLParameters(configure(socket.getSSLParameters()));
        return socket;
    }

    private SSLParameters configure(SSLParameters parameters) {
        parameters.setNeedClientAuth(needsClientCertificate);
        if (!versions.isEmpty()) {
            parameters.setProtocols(versions.toArray(String[]::new));
        }
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        // Test JVMs often run without the optimising compiler, where AES-GCM takes several times as long.
        String[] ciphers = parameters.getCipherSuites();
        Arrays.sort(ciphers, Comparator.comparing(cipher -> !cipher.contains("CHACHA20")));
        parameters.setCipherSuites(ciphers);
        parameters.setUseCipherSuitesOrder(true);
        return parameters;
    }
}
