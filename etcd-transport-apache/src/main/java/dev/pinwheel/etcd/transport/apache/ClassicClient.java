package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.TransportConfig;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SchemePortResolver;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.ChainElement;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.io.HttpClientConnectionOperator;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/** Configures HttpClient's classic client, for blocking calls, in the same way as {@link NativeClient}. */
final class ClassicClient {
    /**
     * Used instead of {@code Timeout.DISABLED}, which makes the classic client fail immediately rather than wait for
     * another thread to release a connection.
     */
    private static final Timeout FOREVER = Timeout.ofDays(10_000);

    private ClassicClient() {}

    static CloseableHttpClient create(Consumer<HttpClientBuilder> customizer) {
        HttpClientBuilder builder = HttpClientBuilder.create()
                .setConnectionManager(new ClassicLeases())
                .setDefaultRequestConfig(RequestConfig.copy(NativeClient.requests())
                        .setConnectionRequestTimeout(FOREVER)
                        .build())
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableContentCompression()
                .disableConnectionState();
        // Override the JVM's proxy and credentials. On older versions this is unnecessary, and would break a
        // customizer's useSystemProperties().
        if (HttpClientVersion.usesJvmSettingsByDefault()) {
            builder.setProxySelector(new NoProxySelector())
                    .setDefaultCredentialsProvider(new BasicCredentialsProvider());
        }
        builder.addExecInterceptorFirst("record-proxy", CallerExchange::recordProxy);
        customizer.accept(builder);
        // Add this interceptor last, so that no customizer's interceptor runs between it and the connection.
        builder.addExecInterceptorBefore(ChainElement.MAIN_TRANSPORT.name(), "sending", (request, scope, chain) -> {
            CallerExchange exchange = CallerExchange.of(scope.clientContext);
            return exchange == null ? chain.proceed(request, scope) : exchange.transmit(request, scope, chain);
        });
        return builder.build();
    }

    static PoolingHttpClientConnectionManager connections(
            TransportConfig config,
            TlsSocketStrategy tls,
            Addresses addresses,
            ExecutorService lookups,
            ScheduledExecutorService timer) {
        return new PoolingHttpClientConnectionManagerBuilder() {
            @Override
            protected HttpClientConnectionOperator createConnectionOperator(
                    SchemePortResolver ports, DnsResolver unused, TlsSocketStrategy strategy) {
                return new ClassicConnector(strategy, addresses, lookups, timer, config.connectTimeout());
            }
        }.setMaxConnTotal(Integer.MAX_VALUE)
                .setMaxConnPerRoute(config.maxConnectionsPerEndpoint())
                .setTlsSocketStrategy(tls)
                .setConnectionFactory(_ -> new ClassicConnection(NativeClient.http1()))
                .setDefaultSocketConfig(
                        SocketConfig.custom().setSoTimeout(Timeout.DISABLED).build())
                .setDefaultConnectionConfig(ConnectionConfig.custom()
                        .setConnectTimeout(Timeout.DISABLED) // ClassicConnector applies it.
                        .setSocketTimeout(Timeout.DISABLED) // A watch may be silent for hours (T6.5).
                        .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS) // Before every reuse (T4.5, T7.4).
                        .build())
                .build();
    }
}
