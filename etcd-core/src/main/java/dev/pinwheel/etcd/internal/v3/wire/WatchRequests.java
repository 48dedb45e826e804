package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;

/** The requests of etcd's service {@code Watch}, with gRPC's prefix. */
public final class WatchRequests {
    private static final int NO_PUT = 0;
    private static final int NO_DELETE = 1;

    private WatchRequests() {}

    /**
     * Creates a watch.
     *
     * @param id what the responses call the watch
     * @param from the first revision whose changes to report
     * @param isFragmented whether the member should send long responses in parts. It then needs a time that grows with the
     *     square of the number of changes, in which it serves no other watch of the stream (seen on 3.6.17)
     */
    public static byte[] create(
            long id, Namespace namespace, KeyRange range, WatchOptions options, long from, boolean isFragmented) {
        ProtoWriter watch = namespace
                .range(new ProtoWriter(), 1, 2, range)
                .number(3, from)
                .flag(4, true) // Reports progress now and then.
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

    /** Asks for a watch of a range without keys. Members always respond to that, with a refusal, and keep nothing. */
    public static byte[] ping() {
        return new ProtoWriter()
                .message(1, new ProtoWriter().text(1, "ping").text(2, "ping"))
                .toGrpcMessage();
    }

    /** Cancels a watch. */
    public static byte[] cancel(long id) {
        return new ProtoWriter().message(2, new ProtoWriter().number(1, id)).toGrpcMessage();
    }

    /** Asks how far the watches of the stream have come. */
    public static byte[] progress() {
        return new ProtoWriter().message(3, new ProtoWriter()).toGrpcMessage();
    }
}
