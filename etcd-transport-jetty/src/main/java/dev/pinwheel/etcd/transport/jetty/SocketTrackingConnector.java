package dev.pinwheel.etcd.transport.jetty;

import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.eclipse.jetty.io.ClientConnectionFactory;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/** A connector that closes all its sockets when it stops. Jetty would leak any that are still connecting (T4.6). */
final class SocketTrackingConnector extends ClientConnector {
    private final Set<Channel> channels = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private final Optional<String> serverName;

    SocketTrackingConnector(Optional<String> serverName) {
        this.serverName = serverName;
    }

    @Override
    protected void configure(SelectableChannel channel) throws IOException {
        super.configure(channel);
        channels.add(channel);
        if (!isRunning()) {
            throw new ClosedChannelException();
        }
    }

    @Override
    protected SelectorManager newSelectorManager() {
        return new ClientSelectorManager(getExecutor(), getScheduler(), getSelectors()) {
            @Override
            public void connectionClosed(Connection connection, @Nullable Throwable cause) {
                if (connection.getEndPoint() instanceof ConnectAttempt.SocketEndPoint socket) {
                    socket.afterResponses(() -> super.connectionClosed(connection, cause));
                } else {
                    super.connectionClosed(connection, cause);
                }
            }
        };
    }

    @Override
    protected void doStop() throws Exception {
        try {
            super.doStop();
        } finally {
            snapshot().forEach(IO::close);
        }
    }

    private List<Channel> snapshot() {
        synchronized (channels) {
            return new ArrayList<>(channels);
        }
    }

    /** Falls back to the connector's TLS settings if {@code given} is null, which Jetty passes behind a SOCKS proxy. */
    @Override
    public ClientConnectionFactory newSslClientConnectionFactory(
            SslContextFactory.@Nullable Client given, ClientConnectionFactory encrypted) {
        SslContextFactory.Client tls = given == null ? getSslContextFactory() : given;
        return new TlsConnectionFactory(tls, getByteBufferPool(), getExecutor(), encrypted, serverName);
    }
}
