package dev.pinwheel.etcd.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Reserves a port of the loopback interface. Connections to it are refused, and no other process can use it.
 *
 * <p>Holds a socket that is bound, but neither connects nor listens.
 */
final class PortReservation implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(2);

    private final SocketChannel holder;
    private final InetSocketAddress address;

    private PortReservation(SocketChannel holder, InetSocketAddress address) {
        this.holder = holder;
        this.address = address;
    }

    /** Reserves a port; 0 stands for any free one. */
    static PortReservation of(int port) throws IOException {
        return of(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port));
    }

    /**
     * Reserves the port of a listener that was just closed. A process that this JVM is starting has a copy of each
     * socket for a moment, so the port may not be free at once.
     */
    static PortReservation afterListener(InetSocketAddress address) throws IOException {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return of(address);
            } catch (BindException taken) {
                if (System.nanoTime() - end > 0) {
                    throw taken;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private static PortReservation of(InetSocketAddress address) throws IOException {
        SocketChannel holder = SocketChannel.open();
        try {
            // Closed connections still occupy the port for some time.
            holder.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            holder.bind(address);
            return new PortReservation(holder, (InetSocketAddress) holder.getLocalAddress());
        } catch (IOException | RuntimeException failure) {
            holder.close();
            throw failure;
        }
    }

    InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        try {
            holder.close();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot release port " + address, failure);
        }
    }

    /** Reserves several ports from {@code firstPort} on, or any free ones if that is 0. */
    static List<PortReservation> several(int count, int firstPort) {
        List<PortReservation> ports = new ArrayList<>();
        try {
            while (ports.size() < count) {
                ports.add(of(firstPort == 0 ? 0 : firstPort + ports.size()));
            }
            return ports;
        } catch (IOException | IllegalArgumentException failure) {
            ports.forEach(PortReservation::close);
            throw new UncheckedIOException(
                    firstPort == 0
                            ? "cannot reserve " + count + " ports on the loopback interface"
                            : "port " + (firstPort + ports.size()) + " cannot be bound: " + failure.getMessage()
                                    + "; choose another, or 0 for ports that are free",
                    failure instanceof IOException io ? io : new IOException(failure));
        }
    }
}
