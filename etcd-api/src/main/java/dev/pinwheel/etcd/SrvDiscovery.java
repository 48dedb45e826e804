package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ServerText;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the endpoints of a cluster from the DNS SRV records of a domain. Immutable. Start with {@link #under}.
 *
 * <p>The client looks up {@code _etcd-client-ssl._tcp} for https endpoints and {@code _etcd-client._tcp} for http
 * endpoints. With the service name "orders" it looks up {@code _etcd-client-ssl-orders._tcp} and
 * {@code _etcd-client-orders._tcp}. It sorts the endpoints by priority, and randomly by weight within one priority. If
 * there are https endpoints, it skips the http endpoints.
 *
 * @param domain such as "example.com"
 * @param serviceName the suffix of the SRV service name; empty for none
 * @param isInsecureAllowed whether to use http endpoints even if there are https endpoints, or if the client was built
 *     with {@link ClientBuilder#tls}
 * @param nameServer the DNS server to query; empty to use the system's servers
 * @param timeout the total timeout for all lookups
 */
public record SrvDiscovery(
        String domain,
        String serviceName,
        boolean isInsecureAllowed,
        Optional<InetSocketAddress> nameServer,
        Duration timeout) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,253}");
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the domain or the service name is invalid, or the timeout is not positive
     */
    public SrvDiscovery {
        requireNonNull(nameServer, "nameServer");
        if (!NAME.matcher(domain).matches()) {
            throw new IllegalArgumentException(
                    "domain must be a DNS name such as \"example.com\": \"" + ServerText.printable(domain) + "\"");
        }
        if (!serviceName.isEmpty() && !NAME.matcher(serviceName).matches()) {
            throw new IllegalArgumentException("serviceName must be a DNS name (letters, digits and '-'): \""
                    + ServerText.printable(serviceName) + "\"");
        }
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("timeout must be positive: " + timeout + ". The default is 5 s");
        }
    }

    /**
     * Returns settings that query the system's DNS servers, with a timeout of 5 s.
     *
     * @param domain a fully qualified name, such as "example.com" or "etcd.db.svc.cluster.local". Unlike
     *     {@code etcdctl}, the client does not append the system's DNS search domains
     * @throws IllegalArgumentException if the domain is invalid
     */
    public static SrvDiscovery under(String domain) {
        return new SrvDiscovery(domain, "", false, Optional.empty(), DEFAULT_TIMEOUT);
    }

    /**
     * Sets a service name, for domains with several clusters. By default, there is none.
     *
     * @param name such as "orders", for {@code _etcd-client-orders._tcp}
     * @throws IllegalArgumentException if the name is invalid
     */
    @CheckReturnValue
    public SrvDiscovery withServiceName(String name) {
        return new SrvDiscovery(domain, name, isInsecureAllowed, nameServer, timeout);
    }

    /**
     * Uses http endpoints even if there are https endpoints, or the client was built with {@link ClientBuilder#tls}. By
     * default, the client skips them in both cases.
     */
    @CheckReturnValue
    public SrvDiscovery withInsecure() {
        return new SrvDiscovery(domain, serviceName, true, nameServer, timeout);
    }

    /**
     * Sets the DNS server to ask. By default, the client asks the system's servers.
     *
     * @param server an IP address and a port
     */
    @CheckReturnValue
    public SrvDiscovery withNameServer(InetSocketAddress server) {
        return new SrvDiscovery(domain, serviceName, isInsecureAllowed, Optional.of(server), timeout);
    }

    /**
     * Sets the total timeout for all lookups. The default is 5 s.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    @CheckReturnValue
    public SrvDiscovery withTimeout(Duration most) {
        return new SrvDiscovery(domain, serviceName, isInsecureAllowed, nameServer, most);
    }
}
