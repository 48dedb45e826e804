package dev.pinwheel.etcd.transport.jetty;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.ClientConnectionFactory;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslClientConnectionFactory;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Makes TLS connections that read through a {@link ConnectionInput}. */
final class TlsConnectionFactory extends SslClientConnectionFactory {

    TlsConnectionFactory(
            SslContextFactory.Client tls,
            ByteBufferPool buffers,
            Executor executor,
            ClientConnectionFactory encrypted) {
        super(tls, buffers, executor, encrypted);
    }

    @Override
    protected SslConnection newSslConnection(EndPoint endPoint, SSLEngine engine) {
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
         * Ignores that the socket is broken when only the answer to the server's end of TLS is left to send. Otherwise
         * Jetty would fail a complete response whose server closes the socket at once.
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
