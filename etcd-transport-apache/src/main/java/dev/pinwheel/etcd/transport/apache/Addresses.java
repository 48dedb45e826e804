package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.HttpUris;
import dev.pinwheel.etcd.spi.support.RoutePools.Target;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.core5.http.HttpHost;

/** Finds the addresses for the connections of one route. */
record Addresses(Target target, DnsResolver resolver) {

    /** Returns whether {@link #of} may block. */
    boolean needsLookup(HttpHost host) {
        return !isChosen(host) && !HttpUris.isAddress(host.getHostName());
    }

    InetAddress[] of(HttpHost host) throws UnknownHostException {
        return isChosen(host)
                ? new InetAddress[] {target.route().address().orElseThrow()}
                : resolver.resolve(host.getHostName());
    }

    /** Another host is a customizer's proxy. */
    private boolean isChosen(HttpHost host) {
        return target.route().address().isPresent() && target.host().equalsIgnoreCase(host.getHostName());
    }
}
