package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.ClusterHealth;
import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.internal.cluster.Cluster;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.RawCalls;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.internal.v2.auth.FutureAuth;
import dev.pinwheel.etcd.internal.v2.keys.FutureKeys;
import dev.pinwheel.etcd.internal.v2.members.FutureMembers;
import dev.pinwheel.etcd.internal.v2.stats.FutureStats;
import dev.pinwheel.etcd.v2.AsyncEtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.RawResponse;
import dev.pinwheel.etcd.v2.Versions;
import dev.pinwheel.etcd.v2.auth.AsyncAuthApi;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.members.AsyncMembersApi;
import dev.pinwheel.etcd.v2.stats.AsyncStatsApi;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous client for the v2 API, or a view of it. Thread-safe. */
record FutureV2Client(V2Parts parts, Calls calls) implements AsyncEtcdV2Client {

    @Override
    public AsyncKeysApi keys() {
        return new FutureKeys(calls, parts.keys(), parts.watches());
    }

    @Override
    public AsyncKeysApi keysAt(String path) {
        return new FutureKeys(calls, parts.keys().at(path), parts.watches());
    }

    @Override
    public AsyncMembersApi members() {
        return new FutureMembers(calls, parts.members());
    }

    @Override
    public AsyncAuthApi auth() {
        return new FutureAuth(calls, parts.auth());
    }

    @Override
    public AsyncStatsApi stats() {
        return new FutureStats(calls, parts.stats());
    }

    @Override
    public CompletableFuture<Versions> version() {
        return calls.observeFuture(V2Names.VERSION, parts.stats().version());
    }

    @Override
    public CompletableFuture<RawResponse> call(RawRequest request) {
        return calls.observeFuture(V2Names.RAW, RawCalls.of(request));
    }

    @Override
    public CompletableFuture<List<URI>> sync() {
        return calls.observeFuture(
                Cluster.SYNC, "sync", on -> on.start(parts.cluster().sync()));
    }

    @Override
    public CompletableFuture<ClusterHealth> health() {
        return calls.start(parts.cluster().health());
    }

    @Override
    public CompletableFuture<EndpointHealth> health(URI endpoint) {
        return calls.start(parts.cluster().health(endpoint));
    }

    @Override
    public AsyncEtcdV2Client withDeadline(Duration deadline) {
        return new FutureV2Client(parts, SharedClient.within(parts.calls(), deadline));
    }

    @Override
    public String toString() {
        return ViewText.of(AsyncEtcdV2Client.class, calls);
    }
}
