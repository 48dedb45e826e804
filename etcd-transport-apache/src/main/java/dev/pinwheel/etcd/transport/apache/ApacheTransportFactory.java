package dev.pinwheel.etcd.transport.apache;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;

/**
 * Creates transports on Apache HttpClient 5. Its asynchronous client does not need a thread for each watch. Its classic
 * client runs blocking calls on the caller's own thread.
 *
 * <p>Each client has its own connection pool. If {@link TransportConfig#maxConnectionsPerEndpoint()} limits
 * connections, the asynchronous client also runs the blocking calls, because two pools cannot share a limit.
 *
 * <p>Speaks HTTP/1.1, or with {@link Http2#PRIOR_KNOWLEDGE} only HTTP/2. Then the asynchronous client runs all calls,
 * and they share connections.
 *
 * <p>Honours every option of {@link TransportConfig}, except {@link Http2#NEGOTIATE}, which it refuses. If a host has
 * several addresses, a transport tries them one after the other, within one connect timeout. The timeout does not end a
 * slow lookup of the host's name.
 *
 * <p>Runs on HttpClient 5.5 with HttpCore 5.3.4 to 5.5, on 5.6 with HttpCore 5.4 or 5.5, and on 5.7 with HttpCore 5.5.
 * To choose the versions, manage those of {@code httpclient5}, {@code httpcore5} and {@code httpcore5-h2} in the
 * application's build.
 *
 * <p>Immutable, and safe for use by many threads.
 */
public final class ApacheTransportFactory implements TransportFactory {
    private final Customizers customizers;
    private final DnsResolver resolver;

    /** Creates a factory whose transports have only the settings that the contract of transports requires. */
    public ApacheTransportFactory() {
        this(Customizers.NONE, SystemDefaultDnsResolver.INSTANCE);
    }

    private ApacheTransportFactory(Customizers customizers, DnsResolver resolver) {
        this.customizers = customizers;
        this.resolver = resolver;
    }

    /**
     * Returns a factory that passes the builder of each transport's asynchronous client to {@code customizer}, for
     * settings that {@link TransportConfig} does not have.
     *
     * <p>The builder already has the settings of this library. The contract of transports does not cover what the
     * customizer changes. The builder's settings for HTTP/1.1 messages, such as limits and the reuse strategy, have no
     * effect. Several customizers run in the order in which they were added.
     *
     * <p>It is safe to add interceptors that observe or add headers, and for the v2 API to set an HTTP proxy. If a
     * request or response interceptor throws an exception, only its own request fails. An interceptor must not block,
     * because it can run on the caller's thread or on an I/O thread. The strategies for retries and redirects have no
     * effect. An interceptor can retry only as long as nothing was sent; after that the transport refuses the
     * repetition, and the outcome of a write is unknown. It is not safe to replace a request's context or its response,
     * to throw from the callback of an exec interceptor, or to send the request with another client.
     *
     * <p>The transport ignores the JVM's proxy settings. To use them, call
     * {@code setProxySelector(ProxySelector.getDefault())}, because {@code useSystemProperties()} does nothing since
     * HttpClient 5.7.
     *
     * <p>A connection manager is safe only for the v2 API over http. It ignores the client's {@code tls(…)}: unless you
     * configure TLS in the manager itself, it trusts the CAs of the platform, and lacks your client certificate.
     *
     * <p>Do not set a connection manager for the v3 API. Its connections lack this transport's corrections of HTTP/2.
     * For example, they fail over https, because HttpClient rejects etcd's default limit of concurrent streams.
     *
     * <p>With a customizer's own proxy or resolver, the client can no longer choose among the addresses of a name. With
     * a customizer's connection manager, HttpClient does not close the connections that the client has replaced.
     *
     * @param customizer changes the builder; called once for each transport, on the thread that calls {@link #create}
     */
    public ApacheTransportFactory customize(Consumer<HttpAsyncClientBuilder> customizer) {
        return new ApacheTransportFactory(customizers.and(requireNonNull(customizer, "customizer")), resolver);
    }

    /**
     * Does the same as {@link #customize} for the classic client, which runs blocking calls unless
     * {@link TransportConfig#maxConnectionsPerEndpoint()} sets a limit.
     *
     * <p>The same settings are safe. If the customizer enables authentication and provides credentials, the classic
     * client may also repeat a request after status 401 or 407, because the server has not processed it then.
     *
     * @param customizer changes the builder; called once for each transport, on the thread that calls {@link #create}
     */
    public ApacheTransportFactory customizeClassic(Consumer<HttpClientBuilder> customizer) {
        return new ApacheTransportFactory(customizers.andClassic(requireNonNull(customizer, "customizer")), resolver);
    }

    /** Returns a factory whose transports use another resolver for host names. */
    ApacheTransportFactory resolver(DnsResolver other) {
        return new ApacheTransportFactory(customizers, other);
    }

    /** Returns "apache". */
    @Override
    public String name() {
        return "apache";
    }

    /** Exchanges can run on the caller's thread. All others need no thread while they wait. */
    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.CALLER_RUNS, Capability.GRPC, Capability.ROUTES, Capability.SERVER_NAME);
    }

    /**
     * Creates a transport with its own connections and threads, without any network I/O.
     *
     * @throws UnsupportedOptionException if the configuration asks to negotiate HTTP/2
     * @throws IllegalStateException if the application brings a version of HttpClient or HttpCore that this transport
     *     does not support
     */
    @Override
    public Transport create(TransportConfig config) {
        HttpClientVersion.check(config.http2(), HttpAsyncClientBuilder.class.getClassLoader());
        if (config.http2() == Http2.NEGOTIATE) {
            throw new UnsupportedOptionException(
                    "http2",
                    "this transport speaks either HTTP/1.1 or HTTP/2; choose OFF or PRIOR_KNOWLEDGE, or use the transport"
                            + " \"jetty\" or \"okhttp\"");
        }
        return new ApacheTransport(config, resolver, customizers);
    }
}
