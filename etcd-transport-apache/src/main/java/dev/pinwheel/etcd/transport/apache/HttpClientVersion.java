package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.StackVersions;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;

/** The versions of HttpClient that this transport supports, and how they differ. */
final class HttpClientVersion {
    private static final String CLIENT = "org.apache.httpcomponents.client5:httpclient5";
    private static final String CORE = "org.apache.httpcomponents.core5:httpcore5";

    private HttpClientVersion() {}

    /**
     * Checks the versions on the class path.
     *
     * @param loader loads HttpClient
     * @throws IllegalStateException if a version is not supported
     */
    static void check(ClassLoader loader) {
        StackVersions.find(CLIENT, loader).ifPresent(client -> {
            StackVersions.require(CLIENT, client, "this transport", "5.5", "5.6");
            String oldestCore = client.startsWith("5.5") ? "5.3" : "5.4";
            StackVersions.find(CORE, loader)
                    .ifPresent(core -> StackVersions.require(CORE, core, "httpclient5 " + client, oldestCore, "5.4"));
        });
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
