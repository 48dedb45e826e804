package dev.pinwheel.etcd.examples.transport;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import java.net.http.HttpClient;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates transports on java.net.http. {@code ExampleTckTest} lists the rules that HttpClient cannot satisfy. */
public final class ExampleTransportFactory implements TransportFactory {
    private static final int THREADS_LINGER_SECONDS = 1;

    /** Public no-argument constructor, as ServiceLoader requires. */
    public ExampleTransportFactory() {
        // Nothing to prepare.
    }

    @Override
    public String name() {
        return "example";
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.HTTP2);
    }

    @Override
    public Transport create(TransportConfig config) {
        // Never shut this pool down: after close(), HttpClient still needs threads to report that exchanges have ended.
        // Idle threads exit on their own.
        Executor executor = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                THREADS_LINGER_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                config.threads());
        HttpClient.Builder client = HttpClient.newBuilder()
                .executor(executor)
                .proxy(HttpClient.Builder.NO_PROXY)
                .followRedirects(HttpClient.Redirect.NEVER)
                .version(config.http2() != Http2.OFF ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1);
        if (!config.connectTimeout().isZero()) {
            client.connectTimeout(config.connectTimeout());
        }
        TlsConfig tls = config.tls().orElse(null);
        if (tls != null) {
            if (!tls.verifyHostname()) {
                throw new UnsupportedOptionException(
                        "tls",
                        "java.net.http can only disable hostname verification for the whole JVM."
                                + " Leave it enabled");
            }
            client.sslContext(tls.context());
        }
        return new ExampleTransport(client.build(), new ExchangeLimiter(config.maxConnectionsPerEndpoint()));
    }
}
