package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Compaction;
import dev.pinwheel.etcd.embedded.state.v3.Comparison;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestError;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.RevisionBounds;
import dev.pinwheel.etcd.embedded.state.v3.SortOrder;
import dev.pinwheel.etcd.embedded.state.v3.SortTarget;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperation;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.util.ArrayList;
import java.util.List;

/** Decodes the requests of the KV service. */
final class KvRequests {
    // The nesting limit for transactions. Each level uses at least one of the 128 operations that etcd allows.
    private static final int MAX_DEPTH = 128;

    private KvRequests() {}

    static Range range(ProtoMessage message) {
        RevisionBounds bounds =
                new RevisionBounds(message.number(10), message.number(11), message.number(12), message.number(13));
        return new Range(
                message.bytes(1),
                message.bytes(2),
                message.number(4),
                message.number(3),
                known(SortTarget.values(), message.choice(6)),
                known(SortOrder.values(), message.choice(5)),
                bounds,
                message.flag(7),
                message.flag(8),
                message.flag(9));
    }

    static Put put(ProtoMessage message) {
        return new Put(
                message.bytes(1),
                message.bytes(2),
                message.number(3),
                message.flag(4),
                message.flag(5),
                message.flag(6));
    }

    static DeleteRange deleteRange(ProtoMessage message) {
        return new DeleteRange(message.bytes(1), message.bytes(2), message.flag(3));
    }

    static Transaction transaction(ProtoMessage message) throws RequestException {
        return transaction(message, 0);
    }

    /** Ignores the {@code physical} field, which only matters for a store on disk. */
    static Compaction compaction(ProtoMessage message) {
        return new Compaction(message.number(1));
    }

    private static Transaction transaction(ProtoMessage message, int depth) throws RequestException {
        if (depth > MAX_DEPTH) {
            throw new RequestException(RequestError.TOO_MANY_OPERATIONS);
        }
        return new Transaction(
                message.messages(1).stream().map(KvRequests::comparison).toList(),
                operations(message.messages(2), depth),
                operations(message.messages(3), depth));
    }

    private static List<TxnOperation<?>> operations(List<ProtoMessage> unions, int depth) throws RequestException {
        List<TxnOperation<?>> operations = new ArrayList<>();
        for (ProtoMessage union : unions) {
            operations.add(
                    switch (union.oneOf(1, 4)) {
                        case 1 -> range(union.message(1));
                        case 2 -> put(union.message(2));
                        case 3 -> deleteRange(union.message(3));
                        case 4 -> transaction(union.message(4), depth + 1);
                        default -> throw new RequestException(RequestError.KEY_NOT_FOUND);
                    });
        }
        return operations;
    }

    private static Comparison comparison(ProtoMessage message) {
        Comparison.Relation relation = known(Comparison.Relation.values(), message.choice(1));
        Comparison.Target target = known(Comparison.Target.values(), message.choice(2));
        // Like etcd, read only the operand that matches the comparison's target.
        long number = switch (target) {
            case VERSION -> message.number(4);
            case CREATE_REVISION -> message.number(5);
            case MOD_REVISION -> message.number(6);
            case LEASE -> message.number(8);
            case VALUE, UNKNOWN -> 0;
        };
        Bytes value = target == Comparison.Target.VALUE ? message.bytes(7) : Bytes.EMPTY;
        return new Comparison(message.bytes(3), message.bytes(64), target, relation, number, value);
    }

    /** Maps a protobuf enum number to its constant. Unrecognized numbers map to the last constant, {@code UNKNOWN}. */
    private static <E> E known(E[] values, int number) {
        int unknown = values.length - 1;
        return values[number >= 0 && number < unknown ? number : unknown];
    }
}
