package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.engine.Call;
import dev.pinwheel.etcd.internal.engine.CallContext;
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
 * Detects whether a client's watches go through {@code etcd grpc-proxy}, and checks their start revisions if they do
 * (V1.3). Thread-safe.
 *
 * <p>A watch that starts at a compacted revision must not be sent to the proxy. The proxy would merge other clients'
 * watches with it, and then cancel them all or leave them silent (seen on 3.6.17; etcd issue 10650 reports the
 * silence).
 */
final class ProxyCheck {
    /**
     * All watch IDs that the client chooses are above this value. A proxy ignores the requested ID and numbers watches
     * from 0, so a lower ID in a response reveals a proxy.
     */
    static final long FIRST_ID = 1L << 32;

    private static final String COMPACTED = "mvcc: required revision has been compacted";

    private final CallContext context;
    private final AtomicBoolean isFound = new AtomicBoolean();
    private volatile boolean hasResponse;

    ProxyCheck(CallContext context) {
        this.context = context;
    }

    /** Returns true until a response has shown whether the server is etcd or a proxy. */
    boolean isUnknown() {
        return !hasResponse;
    }

    boolean isFound() {
        return isFound.get();
    }

    /**
     * Detects a proxy from a {@code created} response: a proxy chooses low IDs, and its rejections have no cluster ID.
     */
    void onResponse(URI endpoint, WatchResponse created) {
        boolean isProxy = created.isCanceled() ? created.header().clusterId().equals("0") : created.id() < FIRST_ID;
        if (isProxy && !isFound.getAndSet(true)) {
            context.environment().events().watchesThroughProxy(endpoint);
        }
        hasResponse = true;
    }

    /**
     * Asks the endpoint whether the watch's start revision is compacted, and calls {@code then} with the result. The
     * result is false if the read fails for any other reason.
     */
    void isCompacted(URI endpoint, ServerWatch one, Consumer<Boolean> then) {
        WatchedRange range = one.watch().range();
        Get get = Get.range(KeyRange.key(range.keys().start())).countOnly().atRevision(one.start());
        byte[] message = new KvRequests(range.namespace()).get(get);
        Request read = GrpcCalls.request(V3Names.KV_RANGE, message, CallKind.READ, get);
        Futures.onSuccess(
                new Call(context.probing(endpoint), read).start(),
                result -> then.accept(result instanceof Response response && GrpcCalls.isRefusal(response, COMPACTED)));
    }
}
