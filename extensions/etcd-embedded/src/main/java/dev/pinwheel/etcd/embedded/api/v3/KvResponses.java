package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.DeleteRangeResult;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.PutResult;
import dev.pinwheel.etcd.embedded.state.v3.RangeResult;
import dev.pinwheel.etcd.embedded.state.v3.TransactionResult;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperationResult;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.List;

/** Encodes the responses of the KV service. */
final class KvResponses {
    private static final Content EMPTY_HEADER = _ -> {};

    private KvResponses() {}

    static Content of(Content header, TxnOperationResult result) {
        return message -> write(message.message(1, header), result);
    }

    static Content keyValue(KeyValue keyValue) {
        return message -> message.bytes(1, keyValue.key())
                .number(2, keyValue.createRevision())
                .number(3, keyValue.modRevision())
                .number(4, keyValue.version())
                .bytes(5, keyValue.value())
                .number(6, keyValue.lease());
    }

    private static void write(ProtoWriter message, TxnOperationResult result) {
        switch (result) {
            case RangeResult range -> {
                keyValues(message, 2, range.keyValues());
                message.flag(3, range.more()).number(4, range.count());
            }
            case PutResult put -> put.previous().ifPresent(previous -> message.message(2, keyValue(previous)));
            case DeleteRangeResult deletion -> {
                message.number(2, deletion.deleted());
                keyValues(message, 3, deletion.previous());
            }
            case TransactionResult transaction -> {
                message.flag(2, transaction.succeeded());
                transaction.results().forEach(inner -> message.message(3, response -> writeUnion(response, inner)));
            }
        }
    }

    private static void writeUnion(ProtoWriter union, TxnOperationResult result) {
        int field = switch (result) {
            case RangeResult _ -> 1;
            case PutResult _ -> 2;
            case DeleteRangeResult _ -> 3;
            case TransactionResult _ -> 4;
        };
        // Like etcd, omit the revision from a nested transaction's header.
        Content header = field == 4 ? EMPTY_HEADER : inner -> inner.number(3, result.revision());
        union.message(field, of(header, result));
    }

    private static void keyValues(ProtoWriter message, int field, List<KeyValue> keyValues) {
        keyValues.forEach(one -> message.message(field, keyValue(one)));
    }
}
