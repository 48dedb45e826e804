package dev.pinwheel.etcd.transport.okhttp;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import okhttp3.Dns;

/**
 * Resolves hostnames for one route. Having one instance per route also keeps the routes' connections apart, because
 * OkHttp never shares a connection between clients with different {@link Dns} instances, even in the same pool.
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
