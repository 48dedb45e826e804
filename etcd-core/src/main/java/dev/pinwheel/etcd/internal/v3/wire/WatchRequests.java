package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;

/** Encodes requests for etcd's {@code Watch} service, with the gRPC length prefix. */
public final class WatchRequests {
    private static final int NO_PUT = 0;
    private static final int NO_DELETE = 1;

    private WatchRequests() {}

    /**
     * Encodes a request that creates a watch.
     *
     * @param id the ID that identifies the watch in responses
     * @param from the first revision to report
     * @param isFragmented whether the member should fragment large responses. That takes time quadratic in the number
     *     of events, and blocks the stream's other watches (seen on 3.6.17)
     */
    public static byte[] create(
            long id, Namespace namespace, KeyRange range, WatchOptions options, long from, boolean isFragmented) {
        ProtoWriter watch = namespace
                .range(new ProtoWriter(), 1, 2, range)
                .number(3, from)
                .flag(4, true) // Request periodic progress notifications.
                .flag(6, options.hasPrevious())
                .number(7, id)
                .flag(8, isFragmented);
        if (!options.hasPuts()) {
            watch.oneofNumber(5, NO_PUT);
        }
        if (!options.hasDeletes()) {
            watch.oneofNumber(5, NO_DELETE);
        }
        return new ProtoWriter().message(1, watch).toGrpcMessage();
    }

    /**
     * Encodes a ping: a request to watch an empty range. A member always responds with a rejection, and keeps no state
     * for it.
     */
    public static byte[] ping() {
        return new ProtoWriter()
                .message(1, new ProtoWriter().text(1, "ping").text(2, "ping"))
                .toGrpcMessage();
    }

    /** Encodes a request that cancels a watch. */
    public static byte[] cancel(long id) {
        return new ProtoWriter().message(2, new ProtoWriter().number(1, id)).toGrpcMessage();
    }

    /** Encodes a progress request, which asks which revision the stream's watches have reached. */
    public static byte[] progress() {
        return new ProtoWriter().message(3, new ProtoWriter()).toGrpcMessage();
    }
}
