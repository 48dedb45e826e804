package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Creates transports that use plain JDK sockets. They speak either HTTP/2, or HTTP/1.1 with a thread per exchange. */
final class ReferenceTransportFactory implements TransportFactory {
    private final Flaws flaws;
    private final Set<ReferenceTransport> siblings = ConcurrentHashMap.newKeySet();

    ReferenceTransportFactory(Flaws flaws) {
        this.flaws = flaws;
    }

    @Override
    public String name() {
        return flaws.one().map(Flaw::inWords).orElse("reference");
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> all = new HashSet<>(olderCapabilities());
        if (flaws.one().map(Flaw::needsRoutes).orElse(true)) {
            all.addAll(Set.of(Capability.ROUTES, Capability.SERVER_NAME));
        }
        return all;
    }

    private Set<Capability> olderCapabilities() {
        if (flaws.has(Flaw.HIDES_ITS_THREADS)) {
            return Set.of();
        }
        if (flaws.one().filter(Flaw::isAboutGrpc).isPresent()) {
            return Set.of(Capability.THREAD_PER_EXCHANGE, Capability.GRPC);
        }
        // Most flawed transports omit CALLER_RUNS, because it would run most tests twice just to find the same flaw.
        return flaws.one().isPresent() && !flaws.one().get().isAboutCalls()
                ? Set.of(Capability.THREAD_PER_EXCHANGE)
                : Set.of(Capability.THREAD_PER_EXCHANGE, Capability.CALLER_RUNS, Capability.GRPC);
    }

    @Override
    public Transport create(TransportConfig config) {
        if (config.http2() == Http2.PRIOR_KNOWLEDGE) {
            return new Http2Transport(config, flaws);
        }
        if (config.http2() != Http2.OFF && !flaws.has(Flaw.IGNORES_AN_OPTION)) {
            throw new UnsupportedOptionException("http2", "these are HTTP/1.1 connections; leave it false");
        }
        if (flaws.has(Flaw.REFUSES_ALL_OPTIONS)) {
            refuseAllOptions(config);
        }
        ReferenceTransport transport = new ReferenceTransport(TransportParts.of(config, flaws), siblings);
        return flaws.one().isEmpty() ? transport : new FlawedTransport(transport, flaws);
    }

    private static void refuseAllOptions(TransportConfig config) {
        TransportConfig defaults = TransportConfig.builder().build();
        refuseUnless(config.connectTimeout().equals(defaults.connectTimeout()), "connectTimeout");
        refuseUnless(config.connectionIdleTimeout().equals(defaults.connectionIdleTimeout()), "connectionIdleTimeout");
        refuseUnless(
                config.maxConnectionsPerEndpoint() == defaults.maxConnectionsPerEndpoint(),
                "maxConnectionsPerEndpoint");
        refuseUnless(config.tls().isEmpty(), "tls");
    }

    private static void refuseUnless(boolean isDefault, String option) {
        if (!isDefault) {
            throw new UnsupportedOptionException(option, "leave the default");
        }
    }
}
