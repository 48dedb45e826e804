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

    /** Older httpcore5-h2 versions lack a constructor that the asynchronous client needs, even for HTTP/1.1. */
    private static final String OLDEST_H2 = "5.3.4";

    private static final String NEWEST_CORE = "5.5";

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
            StackVersions.require(CLIENT, client, "this transport", "5.5", "5.7");
            StackVersions.find(CORE, loader)
                    .ifPresent(core -> StackVersions.require(
                            CORE, core, "httpclient5 " + client, oldestCoreFor(client), NEWEST_CORE));
        });
        if (mode != Http2.OFF) {
            StackVersions.find(H2, loader).ifPresent(h2 -> checkHttp2(h2, loader));
        }
    }

    private static void checkHttp2(String h2, ClassLoader loader) {
        StackVersions.require(H2, h2, "HTTP/2", OLDEST_H2, NEWEST_CORE);
        if (!isBefore55(h2)) { // httpcore5-h2 5.5 needs a class from HttpCore 5.5. Without it, the I/O thread dies.
            StackVersions.find(CORE, loader)
                    .filter(HttpClientVersion::isBefore55)
                    .ifPresent(core -> StackVersions.require(CORE, core, "httpcore5-h2 " + h2, "5.5", NEWEST_CORE));
        }
    }

    private static boolean isBefore55(String version) {
        return version.matches("5\\.[0-4]\\b.*");
    }

    private static String oldestCoreFor(String client) {
        if (client.startsWith("5.5")) {
            return "5.3";
        }
        return client.startsWith("5.6") ? "5.4" : "5.5";
    }

    /**
     * Returns why the asynchronous client cannot run; empty if it can. Blocking calls over HTTP/1.1 use the classic
     * client, and work in either case.
     */
    static Optional<IllegalStateException> refusalOfAsynchronousClient(ClassLoader loader) {
        try {
            StackVersions.find(H2, loader)
                    .ifPresent(h2 -> StackVersions.require(H2, h2, "an asynchronous call or a watch", OLDEST_H2, "5"));
            return Optional.empty();
        } catch (IllegalStateException refusal) {
            return Optional.of(refusal);
        }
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

    /**
     * Disables response decompression, which the asynchronous client performs since HttpClient 5.6. A customizer's
     * default request config cannot re-enable it (T3.7).
     */
    static void disableContentCompression(HttpAsyncClientBuilder builder) {
        try {
            builder.disableContentCompression();
        } catch (NoSuchMethodError missing) {
            // HttpClient 5.5's asynchronous client never decompresses responses.
        }
    }
}
