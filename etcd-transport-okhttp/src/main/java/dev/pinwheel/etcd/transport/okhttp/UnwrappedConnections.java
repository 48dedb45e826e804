package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.ConnectionPool;
import okhttp3.EventListener;
import okhttp3.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Limits the damage when {@link TlsSocketFactory} cannot wrap the socket of an HTTP/2 connection. Without
 * {@link Http2Input}, OkHttp misreads etcd's stream limit, and pools connections that it never reuses. Thread-safe.
 */
final class UnwrappedConnections extends EventListener {
    private static final int MAX_IDLE = 5; // OkHttp's own default.

    private final @Nullable ConnectionPool pool;
    private final AtomicBoolean hasWarned;

    /**
     * Creates the listener for one route.
     *
     * @param pool null if the pool comes from a customizer, and so has its own limit
     * @param hasWarned shared by a factory's transports, because a v3 client has two
     */
    UnwrappedConnections(@Nullable ConnectionPool pool, AtomicBoolean hasWarned) {
        this.pool = pool;
        this.hasWarned = hasWarned;
    }

    @Override
    public void connectionReleased(Call call, Connection connection) {
        // Cleartext connections have the protocol H2_PRIOR_KNOWLEDGE.
        if (connection.protocol() != Protocol.HTTP_2 || connection.socket() instanceof TlsSocket) {
            return;
        }
        if (pool != null && pool.idleConnectionCount() > MAX_IDLE) {
            pool.evictAll();
        }
        if (hasWarned.compareAndSet(false, true)) {
            BackgroundLog.named("dev.pinwheel.etcd")
                    .log(
                            System.Logger.Level.WARNING,
                            "OkHttp may open a new connection to etcd for every call,"
                                    + " because the JVM's first security provider is "
                                    + TlsSocketFactory.firstProvider()
                                    + ". Use another transport, such as transport(\"jdk\") for the v3 API");
        }
    }
}
