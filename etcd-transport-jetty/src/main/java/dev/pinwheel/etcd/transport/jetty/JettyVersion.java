package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.support.StackVersions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The supported Jetty versions. HTTP/2 requires 12.1.14: 12.1.0 loses responses that end before their request does
 * (T8.11), and 12.1.10 to 12.1.13 lose responses that the server completes after GOAWAY (T8.7).
 */
final class JettyVersion {
    private static final List<String> ARTIFACTS = List.of(
            "org.eclipse.jetty:jetty-client",
            "org.eclipse.jetty:jetty-io",
            "org.eclipse.jetty.http2:jetty-http2-client-transport");

    private JettyVersion() {}

    /**
     * Checks the versions on the class path.
     *
     * @param mode whether the transport uses HTTP/2
     * @param loader loads Jetty
     * @throws IllegalStateException if a version is not supported
     */
    static void check(Http2 mode, ClassLoader loader) {
        String user = mode == Http2.OFF ? "this transport" : "HTTP/2 with this transport";
        String oldest = mode == Http2.OFF ? "12.1" : "12.1.14";
        Set<String> checked = new HashSet<>(); // An untested version gets one warning, not one per artifact.
        for (String artifact : ARTIFACTS) {
            StackVersions.find(artifact, loader)
                    .filter(checked::add)
                    .ifPresent(version -> StackVersions.require(artifact, version, user, oldest, "12.1"));
        }
    }
}
