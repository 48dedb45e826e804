package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.HttpUris;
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

    /**
     * Whether the route specifies the address for this host. It does not for a customizer's proxy, which is a different
     * host.
     */
    private boolean isChosen(HttpHost host) {
        return target.route().address().isPresent() && target.host().equalsIgnoreCase(host.getHostName());
    }
}
