package dev.pinwheel.etcd.micrometer;

import io.micrometer.common.KeyValues;
import java.net.URI;

/**
 * Converts an endpoint to OpenTelemetry's {@code server.address} and {@code server.port} tags, for spans and meters.
 */
final class ServerTags {
    private ServerTags() {}

    static KeyValues of(URI endpoint) {
        // Parse the authority, because URI.getHost() is null for host names with an underscore, which containers often
        // have.
        String authority = endpoint.getAuthority();
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        String defaultPort = endpoint.getScheme().equals("https") ? "443" : "80";
        return KeyValues.of(
                "server.address", host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                "server.port", hasPort ? authority.substring(colon + 1) : defaultPort);
    }
}
