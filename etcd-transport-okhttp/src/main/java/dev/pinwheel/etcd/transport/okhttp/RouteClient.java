package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.RoutePools;
import okhttp3.OkHttpClient;

/**
 * The OkHttp client and connection limit for one origin and route.
 *
 * @param client never shares connections with another route's client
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
