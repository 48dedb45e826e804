package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v2.Bytes;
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
import dev.pinwheel.etcd.embedded.wire.proto.ProtoReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decodes the requests of the KV service. */
final class KvRequests {
    // Each level needs one of the 128 operations that etcd permits.
    private static final int MAX_DEPTH = 128;

    private KvRequests() {}

    static Range range(ProtoReader message) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        SortOrder order = SortOrder.NONE;
        SortTarget target = SortTarget.KEY;
        boolean serializable = false;
        boolean keysOnly = false;
        boolean countOnly = false;
        long[] numbers = new long[14]; // By field.
        while (message.next()) {
            switch (message.field()) {
                case 1 -> key = message.bytes();
                case 2 -> rangeEnd = message.bytes();
                case 5 -> order = known(SortOrder.values(), message.choice());
                case 6 -> target = known(SortTarget.values(), message.choice());
                case 7 -> serializable = message.flag();
                case 8 -> keysOnly = message.flag();
                case 9 -> countOnly = message.flag();
                case 3, 4, 10, 11, 12, 13 -> numbers[message.field()] = message.number();
                default -> {}
            }
        }
        RevisionBounds bounds = new RevisionBounds(numbers[10], numbers[11], numbers[12], numbers[13]);
        return new Range(
                key, rangeEnd, numbers[4], numbers[3], target, order, bounds, serializable, keysOnly, countOnly);
    }

    static Put put(ProtoReader message) {
        Bytes key = Bytes.EMPTY;
        Bytes value = Bytes.EMPTY;
        long lease = 0;
        boolean wantsPrevious = false;
        boolean keepsValue = false;
        boolean keepsLease = false;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> key = message.bytes();
                case 2 -> value = message.bytes();
                case 3 -> lease = message.number();
                case 4 -> wantsPrevious = message.flag();
                case 5 -> keepsValue = message.flag();
                case 6 -> keepsLease = message.flag();
                default -> {}
            }
        }
        return new Put(key, value, lease, wantsPrevious, keepsValue, keepsLease);
    }

    static DeleteRange deleteRange(ProtoReader message) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        boolean wantsPrevious = false;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> key = message.bytes();
                case 2 -> rangeEnd = message.bytes();
                case 3 -> wantsPrevious = message.flag();
                default -> {}
            }
        }
        return new DeleteRange(key, rangeEnd, wantsPrevious);
    }

    static Transaction transaction(ProtoReader message) throws RequestException {
        return transaction(message, 0);
    }

    /** The second field of the request only matters to the disk. */
    static Compaction compaction(ProtoReader message) {
        return new Compaction(message.numbers(1)[1]);
    }

    private static Transaction transaction(ProtoReader message, int depth) throws RequestException {
        if (depth > MAX_DEPTH) {
            throw new RequestException(RequestError.TOO_MANY_OPERATIONS);
        }
        List<Comparison> comparisons = new ArrayList<>();
        List<TxnOperation<?>> success = new ArrayList<>();
        List<TxnOperation<?>> failure = new ArrayList<>();
        while (message.next()) {
            switch (message.field()) {
                case 1 -> comparisons.add(comparison(message.message()));
                case 2 -> success.add(operation(message.message(), depth));
                case 3 -> failure.add(operation(message.message(), depth));
                default -> {}
            }
        }
        return new Transaction(comparisons, success, failure);
    }

    private static TxnOperation<?> operation(ProtoReader message, int depth) throws RequestException {
        Optional<TxnOperation<?>> operation = Optional.empty();
        while (message.next()) {
            switch (message.field()) {
                case 1 -> operation = Optional.of(range(message.message()));
                case 2 -> operation = Optional.of(put(message.message()));
                case 3 -> operation = Optional.of(deleteRange(message.message()));
                case 4 -> operation = Optional.of(transaction(message.message(), depth + 1));
                default -> {}
            }
        }
        return operation.orElseThrow(() -> new RequestException(RequestError.KEY_NOT_FOUND));
    }

    private static Comparison comparison(ProtoReader message) {
        Comparison.Relation relation = Comparison.Relation.EQUAL;
        Comparison.Target target = Comparison.Target.VERSION;
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        int operandField = 0;
        long number = 0;
        Bytes value = Bytes.EMPTY;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> relation = known(Comparison.Relation.values(), message.choice());
                case 2 -> target = known(Comparison.Target.values(), message.choice());
                case 3 -> key = message.bytes();
                case 4, 5, 6, 8 -> {
                    operandField = message.field();
                    number = message.number();
                }
                case 7 -> {
                    operandField = message.field();
                    value = message.bytes();
                }
                case 64 -> rangeEnd = message.bytes();
                default -> {}
            }
        }
        // etcd ignores an operand for another target.
        boolean fits = operandField == operandField(target);
        return new Comparison(key, rangeEnd, target, relation, fits ? number : 0, fits ? value : Bytes.EMPTY);
    }

    /** Returns the number of the field that contains the operand for a target. */
    private static int operandField(Comparison.Target target) {
        return switch (target) {
            case VERSION -> 4;
            case CREATE_REVISION -> 5;
            case MOD_REVISION -> 6;
            case VALUE -> 7;
            case LEASE -> 8;
            case UNKNOWN -> -1;
        };
    }

    /** Returns the value with a number, or the last one, which stands for unknown numbers. */
    private static <E> E known(E[] values, int number) {
        int unknown = values.length - 1;
        return values[number >= 0 && number < unknown ? number : unknown];
    }
}
