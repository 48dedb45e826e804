package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.StackVersions;

/** The versions of HttpClient that this transport supports, and how they differ. */
final class HttpClientVersion {
    private static final String CLIENT = "org.apache.httpcomponents.client5:httpclient5";
    private static final String CORE = "org.apache.httpcomponents.core5:httpcore5";
    private static final String H2 = "org.apache.httpcomponents.core5:httpcore5-h2";

    private static final String OLDEST_CORE = "5.4.4";
    private static final String NEWEST_CORE = "5.5";

    private HttpClientVersion() {}

    /**
     * Checks the versions on the class path.
     *
     * @param loader loads HttpClient
     * @throws IllegalStateException if a version is not supported
     */
    static void check(ClassLoader loader) {
        StackVersions.find(CLIENT, loader).ifPresent(client -> {
            StackVersions.require(CLIENT, client, "this transport", "5.6.5", "5.7");
            require(CORE, "httpclient5 " + client, client.startsWith("5.6") ? OLDEST_CORE : "5.5", loader);
        });
        StackVersions.find(H2, loader).ifPresent(h2 -> {
            StackVersions.require(H2, h2, "this transport", OLDEST_CORE, NEWEST_CORE);
            // httpcore5-h2 5.5 needs a class from HttpCore 5.5. Without it, the I/O thread dies.
            if (!h2.startsWith("5.4")
                    && StackVersions.find(CORE, loader).orElse("").startsWith("5.4")) {
                require(CORE, "httpcore5-h2 " + h2, "5.5", loader);
            }
        });
    }

    private static void require(String artifact, String user, String oldest, ClassLoader loader) {
        StackVersions.find(artifact, loader)
                .ifPresent(version -> StackVersions.require(artifact, version, user, oldest, NEWEST_CORE));
    }

    /**
     * Returns whether HttpClient uses the JVM's proxy and credentials by default, as 5.7 and later do. Looks for a
     * class added in 5.7, because a shaded jar may lack version metadata.
     */
    static boolean usesJvmSettingsByDefault() {
        try {
            // Keep the name a constant, so that a native image's builder can resolve this call.
            Class.forName("org.apache.hc.client5.http.RequestRetryStrategy");
            return true;
        } catch (ClassNotFoundException missing) {
            return false;
        }
    }
}
