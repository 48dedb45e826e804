package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.ServerNames;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.CertificateNames;
import dev.pinwheel.etcd.spi.support.ConnectFailures;
import dev.pinwheel.etcd.spi.support.DefaultTls;
import dev.pinwheel.etcd.spi.support.NoHttp2Exception;
import dev.pinwheel.etcd.spi.support.Timeouts;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * Connects to a server: resolves its hostname unless an address is given, tries each address in turn, and runs the TLS
 * handshake. Everything runs on the calling thread. Waking the selector makes that thread check whether the attempt was
 * abandoned.
 */
final class Connector {
    private static final String HTTP2 = "h2";

    /** Waits until the socket is ready. */
    @FunctionalInterface
    interface Waiting {

        /** Waits until the socket is ready for an operation such as {@link SelectionKey#OP_READ}. */
        void await(int operation) throws IOException;
    }

    private final URI server;
    private final Optional<InetAddress> address;
    private final TransportConfig config;
    private final Selector selector;
    private final BooleanSupplier isGivenUp;
    private final long started = System.nanoTime();

    /**
     * Creates a connector.
     *
     * @param isGivenUp whether the attempt was abandoned; checked before and after each wait
     */
    Connector(
            URI server,
            Optional<InetAddress> address,
            TransportConfig config,
            Selector selector,
            BooleanSupplier isGivenUp) {
        this.server = server;
        this.address = address;
        this.config = config;
        this.selector = selector;
        this.isGivenUp = isGivenUp;
    }

    /**
     * Returns the wire of a new connection, which reads and writes without blocking.
     *
     * @throws SocketTimeoutException if the connect timeout has passed
     * @throws SSLException if the handshake has failed
     */
    Wire connect() throws IOException {
        boolean isTls = isTls(server);
        int given = HttpUris.port(server);
        int port = given >= 0 ? given : isTls ? 443 : 80;
        InetAddress[] addresses =
                address.isPresent() ? new InetAddress[] {address.get()} : InetAddress.getAllByName(hostOf(server));
        SocketChannel channel = connect(addresses, port);
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            return isTls ? secure(channel, port) : new PlainWire(channel);
        } catch (IOException | RuntimeException | Error failed) {
            channel.close();
            throw failed;
        }
    }

    static boolean isTls(URI server) {
        return "https".equalsIgnoreCase(server.getScheme());
    }

    /** Classifies a connection failure. */
    static Kind kindOf(Throwable failure, boolean isConnected) {
        if (failure instanceof SocketTimeoutException) {
            return Kind.CONNECT_TIMEOUT;
        } else if (failure instanceof SSLException) {
            return Kind.TLS;
        }
        Kind broken = isConnected ? Kind.CONNECTION_LOST : Kind.CONNECT_FAILED;
        return failure instanceof Http2Exception ? Kind.PROTOCOL : broken;
    }

    static String hostOf(URI server) {
        String host = HttpUris.host(server);
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /** Tries each address in turn, dividing the remaining connect timeout equally among the untried addresses. */
    private SocketChannel connect(InetAddress[] addresses, int port) throws IOException {
        ConnectFailures<IOException> failures = new ConnectFailures<>();
        IOException toReport = null;
        for (int i = 0; i < addresses.length; i++) {
            SocketChannel channel = SocketChannel.open();
            try {
                channel.configureBlocking(false);
                if (!channel.connect(new InetSocketAddress(addresses[i], port))) {
                    Duration share = left().dividedBy(addresses.length - i);
                    long deadline = System.nanoTime() + share.toNanos();
                    while (!channel.finishConnect()) {
                        await(channel, SelectionKey.OP_CONNECT, deadline);
                    }
                }
                return channel;
            } catch (IOException | RuntimeException failed) { // Without IPv6, UnsupportedAddressTypeException.
                channel.close();
                IOException latest = failed instanceof IOException checked ? checked : new IOException(failed);
                IOException earlier = toReport;
                toReport = failures.add(latest, false);
                if (earlier != null) {
                    toReport.addSuppressed(toReport.equals(earlier) ? latest : earlier);
                }
            }
            if (isGivenUp.getAsBoolean()) {
                break;
            }
        }
        throw toReport == null ? new IOException("the hostname did not resolve to any address") : toReport;
    }

    private Wire secure(SocketChannel channel, int port) throws IOException {
        boolean verifiesHost = config.tls().map(TlsConfig::verifyHostname).orElse(true);
        String name = config.serverName().orElse(hostOf(server));
        try {
            SSLContext context = config.tls().map(TlsConfig::context).orElseGet(DefaultTls::context);
            SSLEngine engine = context.createSSLEngine(name, port);
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {HTTP2});
            parameters.setServerNames(ServerNames.indication(name));
            engine.setSSLParameters(parameters);
            TlsWire wire = new TlsWire(channel, engine);
            long deadline = System.nanoTime() + left().toNanos();
            wire.handshake(operation -> await(channel, operation, deadline));
            if (!HTTP2.equals(engine.getApplicationProtocol())) {
                throw new NoHttp2Exception();
            }
            if (verifiesHost) {
                CertificateNames.verify(name, engine.getSession());
            }
            return wire;
        } catch (SocketTimeoutException | ClosedChannelException late) {
            throw late;
        } catch (IOException failed) {
            throw TransportFailures.ofHandshake(failed);
        } catch (UncheckedIOException unusable) {
            throw unusable.getCause();
        }
    }

    private Duration left() {
        Duration timeout = Duration.ofMillis(Timeouts.millis(config.connectTimeout())); // Capped, so it fits in nanos.
        return timeout.isZero() ? Duration.ofDays(1) : timeout.minusNanos(System.nanoTime() - started);
    }

    private void await(SocketChannel channel, int operation, long deadline) throws IOException {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
            throw new SocketTimeoutException("no response within " + Timeouts.millis(config.connectTimeout()) + " ms");
        }
        SelectionKey key = channel.register(selector, operation);
        if (!isGivenUp.getAsBoolean()) {
            selector.select(_ -> {}, left / 1_000_000 + 1);
        }
        key.interestOps(0);
        if (isGivenUp.getAsBoolean()) {
            throw new ClosedChannelException();
        }
    }
}
