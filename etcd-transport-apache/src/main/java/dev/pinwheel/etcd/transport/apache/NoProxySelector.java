package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/**
 * Always selects a direct connection (T1.4). We use a selector because a route planner would override a customizer's
 * proxy.
 */
final class NoProxySelector extends ProxySelector {

    @Override
    public List<Proxy> select(URI uri) {
        return List.of(Proxy.NO_PROXY);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
        // There is no proxy that could fail.
    }
}
