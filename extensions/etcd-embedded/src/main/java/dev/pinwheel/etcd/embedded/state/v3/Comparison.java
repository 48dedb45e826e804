package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Optional;

/**
 * A transaction's condition on a key, or on every key in a range.
 *
 * @param rangeEnd as in {@link Range}
 * @param number the operand for every target except {@code VALUE}; 0 if the request omits it
 * @param value the operand for the {@code VALUE} target; empty if the request omits it
 */
public record Comparison(Bytes key, Bytes rangeEnd, Target target, Relation relation, long number, Bytes value) {

    /** The property of a key that a condition compares. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE,
        /** An enum value that etcd does not recognize. Every key then compares as equal to the operand. */
        UNKNOWN
    }

    /** How the property of a key must relate to the operand. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL,
        /** An enum value that etcd does not recognize. The condition is then true. */
        UNKNOWN;

        private boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case GREATER -> order > 0;
                case LESS -> order < 0;
                case NOT_EQUAL -> order != 0;
                case UNKNOWN -> true;
            };
        }
    }

    /**
     * Returns whether every key in the range meets this condition. If no key exists, numeric targets are treated as 0
     * and a value comparison fails.
     */
    boolean holds(Store store) {
        boolean exists = false;
        for (Revisions revisions : store.keys().in(key, rangeEnd)) {
            Optional<KeyValue> current = revisions.current();
            if (current.isPresent()) {
                exists = true;
                if (!holds(current.get())) {
                    return false;
                }
            }
        }
        return exists || (target != Target.VALUE && holds(KeyValue.deletion(key, 0)));
    }

    /** Returns whether one key meets this condition. */
    public boolean holds(KeyValue keyValue) {
        return relation.holds(
                switch (target) {
                    case VERSION -> Long.compare(keyValue.version(), number);
                    case CREATE_REVISION -> Long.compare(keyValue.createRevision(), number);
                    case MOD_REVISION -> Long.compare(keyValue.modRevision(), number);
                    case VALUE -> keyValue.value().compareTo(value);
                    case LEASE -> Long.compare(keyValue.lease(), number);
                    case UNKNOWN -> 0;
                });
    }
}
