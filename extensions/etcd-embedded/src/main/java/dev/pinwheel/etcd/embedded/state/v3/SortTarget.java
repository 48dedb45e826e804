package dev.pinwheel.etcd.embedded.state.v3;

import java.util.Comparator;
import java.util.Optional;

/** What to sort the keys of a result by. */
public enum SortTarget {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    /** The request has a number that etcd does not know. */
    UNKNOWN;

    /** Returns how to sort keys that are in the order of their names; empty if they stay so. */
    Optional<Comparator<KeyValue>> comparator(SortOrder order) {
        return switch (order) {
            // Without an order, etcd sorts by other targets than the key all the same.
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
