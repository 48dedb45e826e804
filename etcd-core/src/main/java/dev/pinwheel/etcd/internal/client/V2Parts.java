package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.internal.cluster.Cluster;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Engine;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v2.MembersOperations;
import dev.pinwheel.etcd.internal.v2.Redirects;
import dev.pinwheel.etcd.internal.v2.V2Protocol;
import dev.pinwheel.etcd.internal.v2.auth.AuthOperations;
import dev.pinwheel.etcd.internal.v2.keys.KeysOperations;
import dev.pinwheel.etcd.internal.v2.stats.StatsOperations;
import dev.pinwheel.etcd.internal.v2.watch.OpenWatches;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.v2.RedirectPolicy;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * The components shared by all views of a v2 client. {@code calls} has no deadline; the views add theirs. Thread-safe.
 */
record V2Parts(
        Engine engine,
        Calls calls,
        Cluster cluster,
        KeysOperations keys,
        OpenWatches watches,
        MembersOperations members,
        AuthOperations auth,
        StatsOperations stats) {

    /**
     * Allows the deepest possible tree: a request line fits about 2,000 path segments, and each directory adds two JSON
     * levels.
     */
    private static final int MAX_JSON_DEPTH = 5_000;

    /** Creates a client's components. {@code unconditionalSets} determines whether those sets may be retried (F6). */
    static V2Parts create(ClientConfig config, Transport transport, RedirectPolicy policy, CallKind unconditionalSets) {
        JsonFactory json = JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_JSON_DEPTH)
                        .build())
                .build();
        MembersOperations members = new MembersOperations(json);
        Redirects redirects = new Redirects(policy, config.ringHolder());
        V2Protocol protocol = new V2Protocol(json, members, redirects);
        Engine engine = config.newEngine(transport, protocol);
        Calls calls = new Calls(engine);
        calls.authorize(); // Fetch the credentials now, so that the first request includes them.
        return new V2Parts(
                engine,
                calls,
                new Cluster(engine, protocol, config.cluster()),
                KeysOperations.of(json, unconditionalSets),
                new OpenWatches(CallContext.of(engine)),
                members,
                new AuthOperations(json),
                new StatsOperations(json));
    }

    void close() {
        watches.close(); // Before the engine, so that the watches report the right reason.
        engine.close();
    }

    ClientStats clientStats() {
        return engine.stats(watches.lags(), 0, 0, 0);
    }
}
