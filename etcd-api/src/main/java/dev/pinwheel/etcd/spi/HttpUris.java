package dev.pinwheel.etcd.spi;

import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates request URIs and extracts their host, port and origin. */
public final class HttpUris {
    private static final Pattern ADDRESS =
            Pattern.compile(".*:.*|((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[0-9]{1,2})(\\.(?!$)|$)){4}");

    /**
     * Matches a host name and an optional port. Used for names that {@link URI} does not parse as a host: those with an
     * underscore, or whose last label starts with a digit.
     */
    private static final Pattern NAME = Pattern.compile("([\\w.-]+)(?::(\\d{1,5}))?");

    private HttpUris() {}

    /**
     * Returns the host, or an empty string if there is none. Unlike {@link URI#getHost()}, this supports underscores,
     * which are common in container names.
     */
    public static String host(URI uri) {
        if (uri.getHost() != null) {
            return uri.getHost();
        }
        Matcher name = name(uri);
        return name.matches() ? name.group(1) : "";
    }

    /** Returns the port, or -1 if there is none. Use it with {@link #host}. */
    public static int port(URI uri) {
        if (uri.getHost() != null) {
            return uri.getPort();
        }
        Matcher name = name(uri);
        return name.matches() && name.group(2) != null ? Integer.parseInt(name.group(2)) : -1;
    }

    private static Matcher name(URI uri) {
        String authority = uri.getRawAuthority();
        return NAME.matcher(authority == null ? "" : authority);
    }

    /**
     * Checks that a request can be sent to a URI.
     *
     * @throws IllegalArgumentException if the URI is not an absolute http or https URI with a host
     */
    public static void requireHttp(URI uri) {
        String scheme = uri.getScheme();
        if (!"http".equalsIgnoreCase(scheme) && !"https".equalsIgnoreCase(scheme)) {
            throw new IllegalArgumentException("URI scheme must be http or https: " + scheme);
        }
        if (host(uri).isEmpty()) {
            throw new IllegalArgumentException("URI host is missing or invalid");
        }
    }

    /** Returns whether a host is an IPv4 or IPv6 literal, which does not need a DNS lookup. */
    public static boolean isAddress(String host) {
        return ADDRESS.matcher(host).matches();
    }

    /** Returns {@code scheme://host:port}, omitting the port if the URI has none. */
    public static String origin(URI uri) {
        return uri.getScheme() + "://" + host(uri) + (port(uri) < 0 ? "" : ":" + port(uri));
    }
}
