package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.protocol.Request;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * Notices when the response to a default batch has used a third of the time between its first chunk and its deadline
 * (K8.5). Not thread-safe.
 */
final class BatchDownload {
    private final CallContext context;
    private final Connection connection;
    private final ObjLongConsumer<byte[]> whenSlow;
    private final long length;
    private final long slowAt;
    private boolean hasReported;

    private BatchDownload(CallContext context, Connection connection, ObjLongConsumer<byte[]> whenSlow, long length) {
        this.context = context;
        this.connection = connection;
        this.whenSlow = whenSlow;
        this.length = length;
        this.slowAt = context.runtime().nanoTime()
                + context.deadline().orElseThrow().left().toNanos() / 3;
    }

    /**
     * Starts to time a response of this length. Returns empty unless the request is a default batch with a deadline.
     */
    static Optional<BatchDownload> of(CallContext context, Connection connection, Request request, long length) {
        return request.subject() instanceof Request.Shared shared
                        && context.deadline().isPresent()
                ? shared.whenSlow().map(whenSlow -> new BatchDownload(context, connection, whenSlow, length))
                : Optional.empty();
    }

    void onData(BodyBuffer body) {
        if (!hasReported && body.length() < length && context.runtime().nanoTime() - slowAt >= 0) {
            hasReported = true;
            // On this connection, other responses would queue behind megabytes in the server's socket buffer.
            context.connections().replace(connection);
            whenSlow.accept(body.toArray(), length);
        }
    }
}
