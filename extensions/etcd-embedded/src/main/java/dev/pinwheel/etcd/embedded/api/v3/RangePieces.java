package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RangeResult;
import dev.pinwheel.etcd.embedded.state.v3.RevisionBounds;
import dev.pinwheel.etcd.embedded.state.v3.SortOrder;
import dev.pinwheel.etcd.embedded.state.v3.SortTarget;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Splits a range into {@code RangeStream} messages, as etcd does. The first message has ten entries. The batch size
 * then doubles or halves until a message is roughly the maximum request size. Only the last message has a header.
 */
final class RangePieces implements Iterator<Content> {
    private static final int FIRST_ENTRIES = 10;

    private final Content header;
    private final RangeResult result;
    private int entries = FIRST_ENTRIES;
    private int sent;
    private boolean hasNext = true;

    RangePieces(Content header, RangeResult result) {
        this.header = header;
        this.result = result;
    }

    /** Rejects the options that RangeStream does not support. */
    static void check(Range range) {
        if (range.sortOrder() == SortOrder.DESCENDING
                || (range.sortOrder() != SortOrder.NONE && range.sortTarget() != SortTarget.KEY)) {
            throw EtcdError.exception(GrpcStatus.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
        }
        if (!range.bounds().equals(RevisionBounds.NONE)) {
            throw EtcdError.exception(GrpcStatus.UNIMPLEMENTED, "RangeStream does not support revision filters");
        }
    }

    @Override
    public boolean hasNext() {
        return hasNext;
    }

    @Override
    public Content next() {
        if (!hasNext) {
            throw new NoSuchElementException("no more RangeStream messages");
        }
        List<KeyValue> all = result.keyValues();
        List<KeyValue> piece = all.subList(sent, Math.min(all.size(), sent + entries));
        sent += piece.size();
        hasNext = sent < all.size();
        Content response = hasNext
                ? fields -> piece.forEach(one -> fields.message(2, KvResponses.keyValue(one)))
                : KvResponses.of(header, new RangeResult(result.revision(), piece, result.more(), result.count()));
        int bytes = ProtoWriter.encode(response).length;
        if (bytes < GuardedStore.MAX_REQUEST_BYTES / 2) {
            entries *= 2;
        } else if (bytes > GuardedStore.MAX_REQUEST_BYTES * 2) {
            entries = Math.max(1, entries / 2);
        }
        return message -> message.message(1, response);
    }
}
