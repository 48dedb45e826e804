package dev.pinwheel.etcd.transport.okhttp;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import okhttp3.Dns;

/**
 * Finds the addresses of one route. OkHttp shares no connections between clients with different instances, even in one
 * pool.
 */
final class RouteDns implements Dns {
    private final Optional<InetAddress> address;
    private final Dns resolver;

    RouteDns(Optional<InetAddress> address, Dns resolver) {
        this.address = address;
        this.resolver = resolver;
    }

    @Override
    public List<InetAddress> lookup(String host) throws UnknownHostException {
        return address.isPresent() ? List.of(address.get()) : resolver.lookup(host);
    }
}
