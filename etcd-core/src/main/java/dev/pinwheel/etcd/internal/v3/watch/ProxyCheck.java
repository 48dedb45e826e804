package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.engine.Call;
import dev.pinwheel.etcd.internal.engine.CallOptions;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.wire.KvRequests;
import dev.pinwheel.etcd.internal.v3.wire.WatchResponse;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds out whether a client's watches go through {@code etcd grpc-proxy}, and keeps compacted revisions away from it
 * (V1.3). The proxy would merge other clients' watches with one that starts at such a revision, and end them all or
 * leave them silent (seen on 3.6.17; etcd issue 10650 reports the silence). Thread-safe.
 */
final class ProxyCheck {
    /** The client chooses higher ids for its watches than this. A proxy ignores them, and counts from 0. */
    static final long FIRST_ID = 1L << 32;

    private static final String COMPACTED = "mvcc: required revision has been compacted";

    private final CallOptions options;
    private final AtomicBoolean isFound = new AtomicBoolean();
    private volatile boolean hasResponse;

    ProxyCheck(CallOptions options) {
        this.options = options;
    }

    /** Returns whether no response has shown yet if the server is etcd or a proxy. */
    boolean isUnknown() {
        return !hasResponse;
    }

    boolean isFound() {
        return isFound.get();
    }

    /**
     * Detects a proxy from a {@code created} response: a proxy chooses low ids, and its refusals have no cluster id.
     */
    void onResponse(URI endpoint, WatchResponse created) {
        boolean isProxy = created.isCanceled() ? created.header().clusterId().equals("0") : created.id() < FIRST_ID;
        if (isProxy && !isFound.getAndSet(true)) {
            options.environment().events().watchesThroughProxy(endpoint);
        }
        hasResponse = true;
    }

    /** Asks whether the first revision of a watch is compacted. Passes on false if the endpoint does not say. */
    void isCompacted(URI endpoint, ServerWatch one, Consumer<Boolean> then) {
        WatchedRange range = one.watch().range();
        Get get = Get.range(KeyRange.key(range.keys().start())).countOnly().atRevision(one.start());
        byte[] message = new KvRequests(range.namespace()).get(get);
        Request read = GrpcCalls.request(V3Names.KV_RANGE, message, CallKind.READ, get);
        Futures.onSuccess(
                new Call(options.probing(endpoint), read).start(),
                result -> then.accept(result instanceof Response response && GrpcCalls.isRefusal(response, COMPACTED)));
    }
}
