package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.support.StackVersions;
import java.util.Optional;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;

/** The versions of HttpClient that this transport supports, and how they differ. */
final class HttpClientVersion {
    private static final String CLIENT = "org.apache.httpcomponents.client5:httpclient5";
    private static final String CORE = "org.apache.httpcomponents.core5:httpcore5";
    private static final String H2 = "org.apache.httpcomponents.core5:httpcore5-h2";

    /** With an older httpcore5-h2, the asynchronous client misses a constructor, even for HTTP/1.1. */
    private static final String OLDEST_H2 = "5.3.4";

    private HttpClientVersion() {}

    /**
     * Checks the versions on the class path.
     *
     * @param mode whether the transport uses HTTP/2
     * @param loader loads HttpClient
     * @throws IllegalStateException if a version is not supported
     */
    static void check(Http2 mode, ClassLoader loader) {
        StackVersions.find(CLIENT, loader).ifPresent(client -> {
            StackVersions.require(CLIENT, client, "this transport", "5.5", "5.6");
            String oldestCore = client.startsWith("5.5") ? "5.3" : "5.4";
            StackVersions.find(CORE, loader)
                    .ifPresent(core -> StackVersions.require(CORE, core, "httpclient5 " + client, oldestCore, "5.5"));
        });
        StackVersions.find(H2, loader).ifPresent(h2 -> checkH2(h2, mode, loader));
    }

    /** Accepts an httpcore5-h2 that differs from httpcore5, because most such pairs work. */
    private static void checkH2(String h2, Http2 mode, ClassLoader loader) {
        StackVersions.require(H2, h2, "this transport", OLDEST_H2, "5");
        Optional<String> core = StackVersions.find(CORE, loader);
        if (mode != Http2.OFF && core.isPresent()) {
            // The streams of httpcore5-h2 5.5 implement an interface that is new in httpcore5 5.5.
            String newest = core.get().startsWith("5.5") ? "5.5" : "5.4";
            StackVersions.require(H2, h2, "HTTP/2 with httpcore5 " + core.get(), OLDEST_H2, newest);
        }
    }

    /**
     * Keeps the asynchronous client of HttpClient 5.6 from decoding bodies, whatever a customizer's defaults are
     * (T3.7).
     */
    static void disableContentCompression(HttpAsyncClientBuilder builder) {
        try {
            builder.disableContentCompression();
        } catch (NoSuchMethodError missing) {
            // HttpClient 5.5 does not decode them.
        }
    }
}
