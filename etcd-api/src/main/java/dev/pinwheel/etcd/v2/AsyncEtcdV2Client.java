package dev.pinwheel.etcd.v2;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.ClusterHealth;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.v2.auth.AsyncAuthApi;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.members.AsyncMembersApi;
import dev.pinwheel.etcd.v2.stats.AsyncStatsApi;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The asynchronous version of {@link EtcdV2Client}. It has the same arguments, results and exceptions, and uses the
 * same connections. Cancelling a future, or one derived from it, aborts the request. So does completing it early in any
 * other way, for example with {@code orTimeout}. Only a {@link CompletableFuture#copy copy} protects the request.
 */
public interface AsyncEtcdV2Client {

    /** See {@link EtcdV2Client#keys}. */
    AsyncKeysApi keys();

    /** See {@link EtcdV2Client#keysAt}. */
    AsyncKeysApi keysAt(String path);

    /** See {@link EtcdV2Client#members}. */
    AsyncMembersApi members();

    /** See {@link EtcdV2Client#auth}. */
    AsyncAuthApi auth();

    /** See {@link EtcdV2Client#stats}. */
    AsyncStatsApi stats();

    /** See {@link EtcdV2Client#version}. */
    CompletableFuture<Versions> version();

    /** See {@link EtcdV2Client#call}. */
    CompletableFuture<RawResponse> call(RawRequest request);

    /** See {@link EtcdV2Client#sync}. Concurrent calls share one sync, so cancelling the future does not end it. */
    CompletableFuture<List<URI>> sync();

    /** See {@link EtcdV2Client#health()}. */
    CompletableFuture<ClusterHealth> health();

    /** See {@link EtcdV2Client#health(URI)}. */
    CompletableFuture<EndpointHealth> health(URI endpoint);

    /** See {@link EtcdV2Client#withDeadline}. */
    @CheckReturnValue
    AsyncEtcdV2Client withDeadline(Duration deadline);
}
