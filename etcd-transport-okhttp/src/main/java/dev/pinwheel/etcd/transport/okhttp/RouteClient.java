package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.RoutePools;
import okhttp3.OkHttpClient;

/**
 * The connections of one origin and route.
 *
 * @param client shares no connection with that of another route
 */
record RouteClient(OkHttpClient client, ConnectionPermits permits, LateReleases late) implements RoutePools.Pool {

    @Override
    public void closeIdle() {
        client.connectionPool().evictAll();
    }

    @Override
    public void close() {
        late.evictFrom(client.connectionPool());
        closeIdle();
    }
}
