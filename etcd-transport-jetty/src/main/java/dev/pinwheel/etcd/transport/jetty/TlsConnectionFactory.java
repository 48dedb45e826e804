package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.ServerNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.Origin;
import org.eclipse.jetty.client.ProxyConfiguration;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.ClientConnectionFactory;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslClientConnectionFactory;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Creates TLS connections that read through a {@link ConnectionInput}. Uses the configured server name for SNI and
 * hostname verification, or the destination's host if none is configured.
 */
final class TlsConnectionFactory extends SslClientConnectionFactory {
    private static final String REMOTE = ClientConnector.REMOTE_SOCKET_ADDRESS_CONTEXT_KEY;

    private final Optional<String> serverName;

    TlsConnectionFactory(
            SslContextFactory.Client tls,
            ByteBufferPool buffers,
            Executor executor,
            ClientConnectionFactory encrypted,
            Optional<String> serverName) {
        super(tls, buffers, executor, encrypted);
        this.serverName = serverName;
    }

    /**
     * Tells Jetty which server name TLS has to use. Jetty takes that name from the socket's address, but an IP address
     * that the client has chosen for the route has no host name.
     */
    @Override
    public Connection newConnection(EndPoint endPoint, Map<String, Object> context) throws IOException {
        if (context.get(Destination.CONTEXT_KEY) instanceof Destination destination
                && !isToProxy(destination, context)) {
            Origin.Address host = destination.getOrigin().getAddress();
            context.put(REMOTE, InetSocketAddress.createUnresolved(serverName.orElse(host.getHost()), host.getPort()));
        }
        startTls();
        return super.newConnection(endPoint, context);
    }

    /**
     * Starts the {@link SslContextFactory} on the first TLS connection, because loading the JDK's trust store takes
     * longer than the rest of the transport's startup.
     */
    private void startTls() throws SSLException {
        try {
            getSslContextFactory().start();
        } catch (Exception unusable) {
            throw new SSLException(unusable.getMessage(), unusable);
        }
    }

    private static boolean isToProxy(Destination destination, Map<String, Object> context) {
        ProxyConfiguration.Proxy proxy = destination.getProxy();
        return proxy != null
                && proxy.isSecure()
                && context.get(REMOTE) instanceof InetSocketAddress remote
                && remote.getHostString().equals(proxy.getAddress().getHost());
    }

    @Override
    protected SslConnection newSslConnection(EndPoint endPoint, SSLEngine engine) {
        engine.setSSLParameters(ServerNames.indicating(engine.getPeerHost(), engine.getSSLParameters()));
        return new TlsConnection(endPoint, engine);
    }

    private final class TlsConnection extends SslConnection {

        TlsConnection(EndPoint endPoint, SSLEngine engine) {
            super(
                    getByteBufferPool(),
                    TlsConnectionFactory.this.getExecutor(),
                    getSslContextFactory(),
                    endPoint,
                    engine,
                    isDirectBuffersForEncryption(),
                    isDirectBuffersForDecryption());
        }

        @Override
        protected SslEndPoint newSslEndPoint() {
            return new DecryptedEndPoint();
        }

        /**
         * Ignores a write failure if only our reply to the server's TLS close_notify is left to send. Jetty would
         * otherwise fail a complete response if the server closes the socket right after it.
         */
        @Override
        protected boolean networkFlush(ByteBuffer output) throws IOException {
            try {
                return super.networkFlush(output);
            } catch (EofException broken) {
                if (getSSLEngine().isInboundDone() && getSSLEngine().isOutboundDone()) {
                    BufferUtil.clear(output);
                    return true;
                }
                throw broken;
            }
        }

        private final class DecryptedEndPoint extends SslEndPoint implements ConnectionInput.Reader {
            private final ConnectionInput input =
                    new ConnectionInput(super::fill, ((SocketChannelEndPoint) unwrap()).getChannel(), true);

            @Override
            public ConnectionInput input() {
                return input;
            }

            @Override
            public int fill(ByteBuffer buffer) throws IOException {
                return input.fill(buffer);
            }
        }
    }
}
