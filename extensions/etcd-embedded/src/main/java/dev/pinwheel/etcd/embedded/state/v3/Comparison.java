package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.Optional;

/**
 * A condition of a transaction, for a key or all keys of an interval.
 *
 * @param rangeEnd as in {@link Range}
 * @param number the operand, unless the target is the value; 0 if the request has none for this target
 * @param value the operand if the target is the value; empty if the request has none
 */
public record Comparison(Bytes key, Bytes rangeEnd, Target target, Relation relation, long number, Bytes value) {

    /** The property of a key that a condition compares. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE,
        /** The request has a number that etcd does not know. All keys are then equal. */
        UNKNOWN
    }

    /** How the property of a key must relate to the operand. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL,
        /** The request has a number that etcd does not know. The condition is then true. */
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

    /** Returns whether all keys meet this condition. A missing key has only zeros, and no value. */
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
