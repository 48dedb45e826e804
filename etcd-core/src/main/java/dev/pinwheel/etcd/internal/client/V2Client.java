package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.ViewText;
import dev.pinwheel.etcd.internal.v2.RawCalls;
import dev.pinwheel.etcd.internal.v2.V2Names;
import dev.pinwheel.etcd.internal.v2.auth.BlockingAuth;
import dev.pinwheel.etcd.internal.v2.keys.BlockingKeys;
import dev.pinwheel.etcd.internal.v2.members.BlockingMembers;
import dev.pinwheel.etcd.internal.v2.stats.BlockingStats;
import dev.pinwheel.etcd.v2.AsyncEtcdV2Client;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.RawResponse;
import dev.pinwheel.etcd.v2.Versions;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.members.MembersApi;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import java.time.Duration;

/** The blocking client for the v2 API, or a view of it. Thread-safe. */
final class V2Client extends SharedClient implements EtcdV2Client {
    private final V2Parts parts;
    private final BlockingKeys keys;

    V2Client(V2Parts parts, Calls calls, Runnable close) {
        super(parts.cluster(), calls, close);
        this.parts = parts;
        this.keys = new BlockingKeys(calls, parts.keys(), parts.watches());
    }

    @Override
    public KeysApi keys() {
        return keys;
    }

    @Override
    public KeysApi keysAt(String path) {
        return new BlockingKeys(calls(), parts.keys().at(path), parts.watches());
    }

    @Override
    public MembersApi members() {
        return new BlockingMembers(calls(), parts.members());
    }

    @Override
    public AuthApi auth() {
        return new BlockingAuth(calls(), parts.auth());
    }

    @Override
    public StatsApi stats() {
        return new BlockingStats(calls(), parts.stats());
    }

    @Override
    public Versions version() {
        return calls().observe(V2Names.VERSION, parts.stats().version());
    }

    @Override
    public RawResponse call(RawRequest request) {
        return calls().observe(V2Names.RAW, RawCalls.of(request));
    }

    @Override
    public AsyncEtcdV2Client async() {
        return new FutureV2Client(parts, calls());
    }

    @Override
    public EtcdV2Client withDeadline(Duration deadline) {
        // Connections and threads belong to the client that was built, so closing a view does nothing.
        return new V2Client(parts, within(parts.calls(), deadline), () -> {});
    }

    @Override
    public ClientStats clientStats() {
        return parts.clientStats();
    }

    @Override
    public String toString() {
        return ViewText.of(EtcdV2Client.class, calls());
    }
}
