package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.TransportConfig;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;

/**
 * The server of a connection. The pool keeps connections by origin.
 *
 * @param secure whether over TLS
 * @param host a name or an address, IPv6 without brackets
 * @param port never the default of -1
 * @param route as far as the transport respects it
 */
record Origin(boolean secure, String host, int port, Route route) {

    /** The origin of a request; not http or https is refused (T6.4). */
    static Origin of(HttpRequest request, Flaws flaws) {
        URI uri = request.uri();
        Route route =
                flaws.has(Flaw.IGNORES_GENERATIONS) ? new Route(request.route().address(), 0) : request.route();
        boolean secure = "https".equalsIgnoreCase(uri.getScheme());
        if (uri.getHost() == null || !(secure || "http".equalsIgnoreCase(uri.getScheme()))) {
            throw new IllegalArgumentException("not an absolute http or https URI with a host: " + uri);
        }
        String host = uri.getHost().startsWith("[")
                ? uri.getHost().substring(1, uri.getHost().length() - 1)
                : uri.getHost();
        return new Origin(secure, host, uri.getPort() >= 0 ? uri.getPort() : secure ? 443 : 80, route);
    }

    /** Returns the address to connect to, if the route has chosen one. */
    Optional<InetAddress> address(Flaws flaws) {
        return route.address().filter(any -> !flaws.has(Flaw.IGNORES_ADDRESSES));
    }

    /** Returns the name for SNI and for the check of the certificate. */
    String tlsName(TransportConfig config, Flaws flaws) {
        return config.serverName()
                .filter(any -> !flaws.has(Flaw.IGNORES_THE_SERVER_NAME))
                .orElse(host);
    }

    /** Returns whether this is a newer generation of the other. */
    boolean replaces(Origin other, Flaws flaws) {
        Route same = new Route(route.address(), other.route.generation());
        return !flaws.has(Flaw.KEEPS_OLD_GENERATIONS)
                && route.generation() > same.generation()
                && other.equals(new Origin(secure, host, port, same));
    }

    /** True for an address, which needs no look-up. */
    boolean isLiteral() {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || Character.isDigit(c));
    }
}
