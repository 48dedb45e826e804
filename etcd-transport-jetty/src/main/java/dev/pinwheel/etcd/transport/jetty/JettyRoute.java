package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.support.RoutePools;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import org.eclipse.jetty.io.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one origin and route. It is the tag of their requests, so Jetty gives them a destination of their
 * own.
 */
final class JettyRoute implements RoutePools.Pool {
    /**
     * Initializes Jetty's {@code Transport} before any subclass of its {@code TCPIP}. Each of the two needs the other,
     * so two threads that begin with different ones would wait for each other for ever.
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

    /** Connects without a look-up. */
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
