package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.support.DefaultTls;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Uses the JVM's default TLS context, unless a customizer has set a context, provider, protocol, key store, trust store
 * or {@code trustAll} on this factory. Jetty's own default would ignore the JVM's key store.
 */
final class DefaultTlsFactory extends SslContextFactory.Client {

    @Override
    protected void doStart() throws Exception {
        if (!isCustomized()) {
            setSslContext(DefaultTls.context());
        }
        super.doStart();
    }

    private boolean isCustomized() {
        return isTrustAll()
                || !getProtocol().equals("TLS")
                || Stream.of(
                                getSslContext(),
                                getProvider(),
                                getKeyStore(),
                                getKeyStoreResource(),
                                getTrustStore(),
                                getTrustStoreResource())
                        .anyMatch(Objects::nonNull);
    }
}
