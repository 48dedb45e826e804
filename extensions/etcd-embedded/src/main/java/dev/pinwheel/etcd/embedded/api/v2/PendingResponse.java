package dev.pinwheel.etcd.embedded.api.v2;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A response that waits for other members.
 *
 * @param response may never complete
 * @param onTimeout what the client gets after {@code timeout}
 */
record PendingResponse(CompletableFuture<Response> response, Duration timeout, Response onTimeout) implements Response {

    /** Returns the result of {@code response} if it is already complete, or a pending response otherwise. */
    static Response of(CompletableFuture<Response> response, Duration timeout, Response onTimeout) {
        return response.isDone() ? response.join() : new PendingResponse(response, timeout, onTimeout);
    }

    /** Returns a response that always times out. */
    static PendingResponse timeout(Duration timeout, Response onTimeout) {
        return new PendingResponse(new CompletableFuture<>(), timeout, onTimeout);
    }

    @Override
    public PendingResponse with(String name, String value) {
        return new PendingResponse(
                response.thenApply(later -> later.with(name, value)), timeout, onTimeout.with(name, value));
    }
}
