package dev.pinwheel.etcd.transport.jetty;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.eclipse.jetty.client.HttpClient;

/**
 * Creates transports on Jetty's HttpClient. They are asynchronous, so a watch does not need a thread, and support
 * HTTP/2 over TLS.
 *
 * <p>Honours every option of {@link TransportConfig}. If a host has several addresses, a transport tries them one after
 * the other, each with the full connect timeout.
 *
 * <p>Creating a transport limits Jetty's loggers to INFO in the whole JVM, because below that they show passwords and
 * stored values. If that overrides DEBUG, the transport logs a warning. To see more, set their levels again afterwards.
 * A single class's logger that has a level of its own keeps it.
 *
 * <p>Runs on Jetty 12.1, and needs 12.1.14 for HTTP/2. To choose the version, import {@code jetty-bom} in the
 * application's build, so that all of Jetty's artifacts have the same.
 *
 * <p>Over HTTP/2, versions before 12.1.14 can lose responses that a stopping server still completes, or that end before
 * their request. A call's response has a window of 1 MiB. It gets a larger one while a request of 16 KiB or more is
 * open on the same connection, so that large ranges and puts do not block each other in a proxy.
 *
 * <p>The URI and headers of a v2 request are limited to 1 MiB, or to 64 KiB if HTTP/2 is enabled.
 *
 * <p>Immutable, and safe for use by many threads.
 */
public final class JettyTransportFactory implements TransportFactory {
    private final List<Consumer<HttpClient>> customizers;

    /** Creates a factory whose transports have only the settings that the contract of transports requires. */
    public JettyTransportFactory() {
        this(List.of());
    }

    private JettyTransportFactory(List<Consumer<HttpClient>> customizers) {
        this.customizers = List.copyOf(customizers);
    }

    /**
     * Returns a factory that passes each transport's native client to {@code customizer}, for settings that
     * {@link TransportConfig} does not have.
     *
     * <p>The client already has the settings of this library, and has not been started. The contract of transports does
     * not cover what the customizer changes. With its own resolver or proxy, the transport ignores the addresses that
     * the client has chosen. Several customizers run in the order in which they were added.
     *
     * <p>It is safe to set one of Jetty's connection pools, a SOCKS proxy, or for the v2 API an HTTP proxy, and to add
     * listeners that observe or add headers. If a listener throws, Jetty goes on with the request. Redirects and the
     * answers to authentication challenges stay off, whatever the customizer sets. It is not safe to add a protocol
     * handler or a listener that sends a request again: the transport cannot prevent that, so a write could be applied
     * twice.
     *
     * @param customizer changes the client; called once for each transport, on the thread that calls {@link #create}
     */
    public JettyTransportFactory customize(Consumer<HttpClient> customizer) {
        List<Consumer<HttpClient>> all = new ArrayList<>(customizers);
        all.add(requireNonNull(customizer, "customizer"));
        return new JettyTransportFactory(all);
    }

    /** Returns "jetty". */
    @Override
    public String name() {
        return "jetty";
    }

    /** HTTP/2 and gRPC. Exchanges need no thread while they wait, and never run on the caller's thread. */
    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.HTTP2, Capability.GRPC, Capability.ROUTES, Capability.SERVER_NAME);
    }

    /**
     * Creates a transport with its own connections and threads, without any network I/O.
     *
     * @throws IllegalStateException if the application brings a version of Jetty that this transport does not support,
     *     or if Jetty cannot start, for example without free file handles
     */
    @Override
    public Transport create(TransportConfig config) {
        JettyVersion.check(config.http2(), HttpClient.class.getClassLoader());
        TransportThreads threads = new TransportThreads(config.threads());
        return new JettyTransport(
                NativeClient.start(config, threads, customizers), threads, config.connectionIdleTimeout());
    }
}
