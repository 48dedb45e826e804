package dev.pinwheel.etcd.v2;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.ClusterClient;
import dev.pinwheel.etcd.provider.ClientProvider;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.members.MembersApi;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A client for the v2 API, which is available in etcd 2.0 to 3.5. Versions 3.4 and 3.5 must be started with
 * {@code --enable-v2}. Thread-safe: create one client per cluster and share it.
 *
 * <pre>{@code
 * try (EtcdV2Client etcd = EtcdV2Client.connect("http://10.0.0.1:2379", "http://10.0.0.2:2379")) {
 *     etcd.keys().set("/foo", "bar");
 *     String value = etcd.keys().get("/foo").node().value();
 * }
 * }</pre>
 *
 * <p>Calls prefer one endpoint and try the next if it fails. A call that fails throws an
 * {@link dev.pinwheel.etcd.EtcdException}.
 */
public interface EtcdV2Client extends ClusterClient {

    /**
     * Returns a new builder with default options.
     *
     * @throws IllegalStateException if etcd-core is not on the class path; the message says what to declare
     */
    static Builder builder() {
        return ClientProvider.load().newV2Builder();
    }

    /**
     * Returns a client with default options.
     *
     * @throws IllegalArgumentException if an endpoint is invalid; the message suggests a fix
     */
    static EtcdV2Client connect(String... endpoints) {
        return builder().endpoints(endpoints).build();
    }

    /** Returns the API for keys. */
    KeysApi keys();

    /**
     * Returns the keys API for servers that serve it at a different path, such as {@code "/proxied/v2/keys"}.
     *
     * @throws IllegalArgumentException if the path is not absolute, or has a {@code .} or {@code ..} segment
     */
    KeysApi keysAt(String path);

    /** Returns the API for the members of the cluster. */
    MembersApi members();

    /** Returns the API for users, roles and authentication. */
    AuthApi auth();

    /** Returns the API for server statistics. */
    StatsApi stats();

    /** Returns the responding member's version and the cluster version. */
    Versions version();

    /**
     * Sends a request to a path that this client has no method for. Failover works as it does for other calls.
     *
     * @return the response with any status below 500; a higher status is treated as an endpoint failure
     * @throws IllegalArgumentException if the request line is too long for an http endpoint
     */
    RawResponse call(RawRequest request);

    /** Returns an asynchronous view of this client. */
    AsyncEtcdV2Client async();

    /**
     * Returns a view in which each call must finish within {@code deadline}. If neither the view nor the builder sets a
     * deadline, a call can last until the response timeout has expired on every endpoint.
     *
     * @throws IllegalArgumentException if the deadline is not positive
     */
    @CheckReturnValue
    EtcdV2Client withDeadline(Duration deadline);

    /** Builds a client for the v2 API. */
    interface Builder extends ClientBuilder<Builder, EtcdV2Client> {

        /** Sets which redirects the client follows. The default is {@link RedirectPolicy#always()}. */
        Builder redirectPolicy(RedirectPolicy policy);

        /**
         * Retries an unconditional {@code set} on the next endpoint even if a server may have received it, as Go's
         * client does. Off by default, because the retry may overwrite a newer value.
         */
        Builder repeatUnconditionalSets();

        /**
         * Sets a listener that receives every request, including probes, as a curl command that you can paste into a
         * shell. Use it for debugging. The commands contain values, but no credentials. By default, there is no
         * listener.
         *
         * <pre>
         * curl -g -X PUT 'http://10.0.0.1:2379/v2/keys/foo' -H 'Content-Type: …' --data-raw 'value=bar'
         * </pre>
         *
         * @param listener must not block
         */
        Builder curlListener(Consumer<String> listener);
    }
}
