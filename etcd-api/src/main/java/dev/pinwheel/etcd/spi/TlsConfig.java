package dev.pinwheel.etcd.spi;

import static java.util.Objects.requireNonNull;

import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/**
 * Settings for https connections.
 *
 * @param context creates the TLS engine or socket of each connection, with the current certificates
 * @param trustManager the trust manager that the context was initialised with; some HTTP stacks ask for it
 * @param verifyHostname whether the server's certificate must be valid for the host of the URI, or for
 *     {@link TransportConfig#serverName()}; false only in tests
 */
public record TlsConfig(SSLContext context, X509TrustManager trustManager, boolean verifyHostname) {

    public TlsConfig {
        requireNonNull(context, "context");
        requireNonNull(trustManager, "trustManager");
    }

    /** Returns the protocol and {@code verifyHostname}. Omits keys and certificates. */
    @Override
    public String toString() {
        return "TlsConfig[" + context.getProtocol() + ", verifyHostname=" + verifyHostname + "]";
    }
}
