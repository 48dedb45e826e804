package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A v3 request whose client waits until a member has applied it. */
record AwaitedRequest<R>(StoreRequest<R> request, CompletableFuture<Applied<R>> response) {

    /**
     * Applies the request. After the cluster's lock is released, passes the result to {@code onApplied} and then
     * completes the response.
     */
    void applyTo(
            V3State state, long raftIndex, long raftTerm, Consumer<Applied<?>> onApplied, Notifications notifications) {
        try {
            R result = state.execute(request);
            Applied<R> applied = new Applied<>(result, new Position(state.revision(), raftIndex, raftTerm));
            notifications.add(() -> onApplied.accept(applied));
            notifications.add(() -> response.complete(applied));
        } catch (RequestException refused) {
            notifications.add(() -> response.completeExceptionally(refused));
        }
    }
}
