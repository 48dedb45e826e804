package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.support.RoutePools;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import org.eclipse.jetty.io.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The connections for one origin and route. Requests are tagged with this object, which makes Jetty create a separate
 * destination for each route.
 */
final class JettyRoute implements RoutePools.Pool {
    /**
     * Forces Jetty's {@code Transport} to initialize before any {@code TCPIP} subclass. The two types' initialization
     * is circular, so two threads that start from different ends would deadlock.
     */
    private static final Transport BY_NAME = Transport.TCP_IP;

    private final Transport transport;
    private volatile @Nullable JettyDestination destination; // Jetty creates it for the first request.

    JettyRoute(Optional<InetAddress> address, int port) {
        transport = address.isPresent() ? new ToAddress(new InetSocketAddress(address.get(), port)) : BY_NAME;
    }

    Transport transport() {
        return transport;
    }

    void servedBy(JettyDestination created) {
        destination = created;
    }

    @Override
    public void closeIdle() {
        JettyDestination known = destination;
        if (known != null) {
            known.closeIdle();
        }
    }

    @Override
    public void close() {
        JettyDestination known = destination;
        if (known != null) {
            known.discard();
        }
    }

    /** Connects to a fixed address, without a DNS lookup. */
    private static final class ToAddress extends Transport.TCPIP {
        private final InetSocketAddress address;

        ToAddress(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        public boolean requiresDomainNameResolution() {
            return false;
        }

        @Override
        public SocketAddress getSocketAddress() {
            return address;
        }
    }
}
