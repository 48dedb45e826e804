package dev.pinwheel.etcd.transport.okhttp;

import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.ConnectionPool;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * Closes the connections that become idle after their route was closed. OkHttp releases a connection only when the
 * writer of an open body is done, which can be after the end of the exchange. Thread-safe.
 */
final class LateReleases extends EventListener {
    private volatile @Nullable ConnectionPool closed;

    /** From now on closes the idle connections of the pool after each release. */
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
