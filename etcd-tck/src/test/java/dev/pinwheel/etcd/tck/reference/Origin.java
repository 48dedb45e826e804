package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.spi.TransportConfig;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;

/**
 * Identifies the server that a connection goes to. The pool groups connections by origin.
 *
 * @param secure whether the connection uses TLS
 * @param host a hostname or IP address, without brackets for IPv6
 * @param port the actual port, never -1
 * @param route the request's route, unless a flaw has changed it
 */
record Origin(boolean secure, String host, int port, Route route) {

    /** Returns the request's origin. Rejects schemes other than http and https (T6.4). */
    static Origin of(HttpRequest request, Flaws flaws) {
        URI uri = request.uri();
        Route route = new Route(
                request.route().address(),
                flaws.has(Flaw.IGNORES_GENERATIONS) ? 0 : request.route().generation(),
                flaws.has(Flaw.IGNORES_LANES) ? 0 : request.route().lane());
        boolean secure = "https".equalsIgnoreCase(uri.getScheme());
        if (uri.getHost() == null || !(secure || "http".equalsIgnoreCase(uri.getScheme()))) {
            throw new IllegalArgumentException("not an absolute http or https URI with a host: " + uri);
        }
        String host = uri.getHost().startsWith("[")
                ? uri.getHost().substring(1, uri.getHost().length() - 1)
                : uri.getHost();
        return new Origin(secure, host, uri.getPort() >= 0 ? uri.getPort() : secure ? 443 : 80, route);
    }

    /** Returns the IP address to connect to, if the route specifies one. */
    Optional<InetAddress> address(Flaws flaws) {
        return route.address().filter(_ -> !flaws.has(Flaw.IGNORES_ADDRESSES));
    }

    /** Returns the name to use for SNI and hostname verification. */
    String tlsName(TransportConfig config, Flaws flaws) {
        return config.serverName()
                .filter(_ -> !flaws.has(Flaw.IGNORES_THE_SERVER_NAME))
                .orElse(host);
    }

    /** Returns whether this origin equals {@code other} except for a higher generation, in any lane. */
    boolean replaces(Origin other, Flaws flaws) {
        Route same = new Route(route.address(), other.route.generation(), other.route.lane());
        return !flaws.has(Flaw.KEEPS_OLD_GENERATIONS)
                && route.generation() > same.generation()
                && other.equals(new Origin(secure, host, port, same));
    }

    /** Whether the host is an IP address, which needs no DNS lookup. */
    boolean isLiteral() {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || Character.isDigit(c));
    }
}
