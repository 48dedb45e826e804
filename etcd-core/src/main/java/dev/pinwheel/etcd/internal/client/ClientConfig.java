package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.cluster.ClusterSettings;
import dev.pinwheel.etcd.internal.engine.Engine;
import dev.pinwheel.etcd.internal.engine.Settings;
import dev.pinwheel.etcd.internal.explain.VersionConflicts;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.health.HealthChecks;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.UnsupportedOptionException;

/**
 * The checked configuration of one client.
 *
 * @param ringHolder holds the endpoints
 * @param factory the HTTP stack
 * @param transport the options of the transport
 * @param cluster the settings for syncs
 */
record ClientConfig(
        RingHolder ringHolder,
        TransportFactory factory,
        TransportConfig transport,
        Settings settings,
        ClusterSettings cluster) {

    Transport newTransport() {
        if (transport.serverName().isPresent() && !factory.capabilities().contains(Capability.SERVER_NAME)) {
            throw new UnsupportedOptionException(
                    "serverName",
                    "the transport \"" + factory.name()
                            + "\" does not support Tls.withServerName. Choose another transport,"
                            + " or use a hostname from the certificate in the endpoints");
        }
        try {
            return factory.create(transport.toBuilder()
                    .bodyLimit(settings.limits().bodyLimit())
                    .build());
        } catch (LinkageError error) {
            // Don't wrap the error: callers may catch its subtype, or read the missing class from its message.
            error.addSuppressed(new IllegalStateException(VersionConflicts.explain(error)));
            throw error;
        }
    }

    Engine newEngine(Transport over, Protocol protocol) {
        return new Engine(over, protocol, settings, ringHolder, new Timer(settings.runtime()), HealthChecks::new);
    }
}
