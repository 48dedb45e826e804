package dev.pinwheel.etcd.spi.support;

import java.io.UncheckedIOException;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** The JVM's default TLS settings, for transports without a TLS configuration. */
public final class DefaultTls {

    private DefaultTls() {}

    /**
     * Returns {@link SSLContext#getDefault()}, which honors the {@code javax.net.ssl.*} system properties. The first
     * call in a JVM is slow, so defer it until the first https connection.
     *
     * @throws UncheckedIOException with an {@link SSLException} as its cause, if these settings cannot be used
     */
    public static SSLContext context() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException unusable) {
            String message =
                    "failed to load the JVM's default TLS settings. Check the javax.net.ssl.* system properties";
            throw new UncheckedIOException(message, new SSLException(message, unusable));
        }
    }
}
