package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import java.util.concurrent.CompletableFuture;

/** A v3 request whose client waits until a member has applied it. */
record AwaitedRequest<R>(StoreRequest<R> request, CompletableFuture<Applied<R>> response) {

    /** Applies the request, and completes the response when the lock is free. */
    void applyTo(V3State state, long raftIndex, long raftTerm, Notifications notifications) {
        try {
            R result = state.execute(request);
            Applied<R> applied = new Applied<>(result, new Position(state.revision(), raftIndex, raftTerm));
            notifications.add(() -> response.complete(applied));
        } catch (RequestException refused) {
            notifications.add(() -> response.completeExceptionally(refused));
        }
    }
}
