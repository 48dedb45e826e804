package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.ServerNames;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.support.CertificateNames;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/** Opens connections: resolves the host, connects to one of its addresses, and does the TLS handshake. */
final class Connector {
    private static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";

    private static final long LATE_NANOS = 2_000_000;

    private final TransportConfig config;
    private final Flaws flaws;

    Connector(TransportConfig config, Flaws flaws) {
        this.config = config;
        this.flaws = flaws;
    }

    /** Resolves a host on another thread, because a lookup cannot be interrupted. */
    CompletableFuture<List<InetAddress>> resolve(Origin origin) {
        CompletableFuture<List<InetAddress>> found = new CompletableFuture<>();
        if (origin.address(flaws).isPresent()) {
            found.complete(List.of(origin.address(flaws).get()));
        } else if (origin.isLiteral()) {
            lookUp(origin, found);
        } else {
            config.threads().newThread(() -> lookUp(origin, found)).start();
        }
        return found;
    }

    private static void lookUp(Origin origin, CompletableFuture<List<InetAddress>> found) {
        try {
            found.complete(List.of(InetAddress.getAllByName(origin.host())));
        } catch (IOException unknown) {
            found.completeExceptionally(unknown);
        }
    }

    /**
     * Connects to the first address that accepts the connection.
     *
     * @param state receives each channel before it connects, so that another thread can abort by closing the channel
     */
    SocketChannel connect(Origin origin, List<InetAddress> addresses, ExchangeState state)
            throws IOException, ExchangeAbortedException {
        IOException failure = new IOException("no address");
        for (InetAddress address : addresses) {
            SocketChannel channel = SocketChannel.open();
            try {
                state.use(channel);
                channel.connect(via(origin, new InetSocketAddress(address, origin.port())));
                channel.socket().setTcpNoDelay(!flaws.has(Flaw.DELAYS_SEGMENTS));
                return channel;
            } catch (ExchangeAbortedException aborted) {
                closeQuietly(channel);
                throw aborted;
            } catch (IOException refused) {
                closeQuietly(channel);
                state.check();
                failure = refused;
            }
        }
        throw failure;
    }

    /**
     * Connects on another thread and returns the channel after a delay. An exchange that is cancelled during the delay
     * leaks the channel.
     */
    CompletableFuture<SocketChannel> connectAside(Origin origin, List<InetAddress> addresses) {
        CompletableFuture<SocketChannel> connected = new CompletableFuture<>();
        config.threads()
                .newThread(() -> {
                    try {
                        SocketChannel channel = connect(origin, addresses, new ExchangeState(flaws));
                        LockSupport.parkNanos(LATE_NANOS);
                        connected.complete(channel);
                    } catch (IOException | ExchangeAbortedException failed) {
                        connected.completeExceptionally(failed);
                    }
                })
                .start();
        return connected;
    }

    private InetSocketAddress via(Origin origin, InetSocketAddress server) {
        if (!flaws.has(Flaw.USES_THE_SYSTEM_PROXY)) {
            return server;
        }
        URI uri = URI.create("http://" + origin.host() + ":" + origin.port());
        return ProxySelector.getDefault().select(uri).stream()
                .map(Proxy::address)
                .filter(InetSocketAddress.class::isInstance)
                .map(InetSocketAddress.class::cast)
                .findFirst()
                .orElse(server);
    }

    /** Does the TLS handshake, if the origin needs one. */
    Connection secure(Origin origin, SocketChannel channel) throws IOException {
        try {
            return new Connection(
                    origin, channel, origin.secure() ? shakeHands(origin, channel.socket()) : channel.socket(), flaws);
        } catch (IOException | RuntimeException failed) {
            if (!channel.socket().isInputShutdown()) {
                closeQuietly(channel);
            }
            throw failed;
        }
    }

    private SSLSocket shakeHands(Origin origin, Socket bare) throws IOException {
        TlsConfig tls = config.tls().orElse(null);
        String name = origin.tlsName(config, flaws);
        SSLSocket socket = (SSLSocket) (tls == null ? platformDefault() : tls.context())
                .getSocketFactory()
                .createSocket(bare, name, origin.port(), !flaws.has(Flaw.LEAVES_THE_HANDSHAKE_OPEN_AFTER_CANCEL));
        boolean verifies = (tls == null || tls.verifyHostname()) && !flaws.has(Flaw.ACCEPTS_ANY_HOST_NAME);
        SSLParameters parameters = socket.getSSLParameters();
        if (verifies) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        if (flaws.has(Flaw.OFFERS_HTTP2)) {
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
        }
        socket.setSSLParameters(
                flaws.has(Flaw.INDICATES_ONLY_NAMES_WITH_A_DOT)
                        ? parameters
                        : ServerNames.indicating(name, parameters));
        long started = System.currentTimeMillis();
        socket.startHandshake();
        if (verifies && !isTrustedAsResumed(socket.getSession(), started)) {
            verify(name, socket.getSession());
        }
        return socket;
    }

    private boolean isTrustedAsResumed(SSLSession session, long handshakeStarted) {
        return flaws.has(Flaw.TRUSTS_RESUMED_SESSIONS)
                && session.getProtocol().equals("TLSv1.2")
                && session.getCreationTime() < handshakeStarted;
    }

    /** Checks the host name again: the JDK's check accepts common names, and some trust managers skip it (T1.5). */
    private void verify(String host, SSLSession session) throws SSLPeerUnverifiedException {
        boolean named = hasAlternativeNames(session);
        if (!flaws.has(Flaw.LEAVES_HOST_NAMES_TO_THE_TRUST_MANAGER)
                && (named || !flaws.has(Flaw.ACCEPTS_COMMON_NAMES))) {
            CertificateNames.verify(host, session);
        }
    }

    private static boolean hasAlternativeNames(SSLSession session) throws SSLPeerUnverifiedException {
        return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                && certificate.getExtensionValue(SUBJECT_ALTERNATIVE_NAME) != null;
    }

    private static SSLContext platformDefault() throws IOException {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException broken) {
            throw new IOException(broken);
        }
    }

    /** Ends a blocked read, but leaves the connection open, so that the server does not notice. */
    static void stopReading(SocketChannel channel) {
        try {
            channel.shutdownInput();
        } catch (IOException gone) {
            // The channel is already closed, so no read can be blocked.
        }
    }

    static void closeQuietly(Closeable channel) {
        try {
            channel.close();
        } catch (IOException gone) {
            // The socket is closed even if close() throws.
        }
    }
}
