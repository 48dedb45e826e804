package dev.pinwheel.etcd.transport.okhttp;

import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.ConnectionPool;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * Closes connections that become idle after their route was closed. OkHttp releases a connection only when the
 * streaming request body's writer finishes, which can be after the exchange has ended. Thread-safe.
 */
final class LateReleases extends EventListener {
    private volatile @Nullable ConnectionPool closed;

    /** Starts evicting the pool's idle connections after every release. */
    void evictFrom(ConnectionPool pool) {
        closed = pool;
    }

    @Override
    public void connectionReleased(Call call, Connection connection) {
        ConnectionPool pool = closed;
        if (pool != null) {
            pool.evictAll();
        }
    }
}
