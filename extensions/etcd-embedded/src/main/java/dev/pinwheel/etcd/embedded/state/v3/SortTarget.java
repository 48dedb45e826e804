package dev.pinwheel.etcd.embedded.state.v3;

import java.util.Comparator;
import java.util.Optional;

/** The field by which a range result is sorted. */
public enum SortTarget {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    /** An enum value that etcd does not recognize. */
    UNKNOWN;

    /** Returns the comparator for results that are already in key order, or empty if they need no sorting. */
    Optional<Comparator<KeyValue>> comparator(SortOrder order) {
        return switch (order) {
            // If no order is specified, etcd still sorts by the target, in ascending order.
            case NONE, ASCENDING -> ascending();
            case DESCENDING -> ascending().or(() -> Optional.of(byKey())).map(Comparator::reversed);
            case UNKNOWN -> Optional.empty();
        };
    }

    private Optional<Comparator<KeyValue>> ascending() {
        return switch (this) {
            case KEY, UNKNOWN -> Optional.empty();
            case VERSION -> Optional.of(Comparator.comparingLong(KeyValue::version));
            case CREATE_REVISION -> Optional.of(Comparator.comparingLong(KeyValue::createRevision));
            case MOD_REVISION -> Optional.of(Comparator.comparingLong(KeyValue::modRevision));
            case VALUE -> Optional.of(Comparator.comparing(KeyValue::value));
        };
    }

    private static Comparator<KeyValue> byKey() {
        return Comparator.comparing(KeyValue::key);
    }
}
