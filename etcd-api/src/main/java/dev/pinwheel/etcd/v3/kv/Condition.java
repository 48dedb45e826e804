package dev.pinwheel.etcd.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;

/**
 * A condition on a key, or on each key of a range. If all conditions of a {@link Txn} hold, etcd applies its
 * {@code then} branch.
 *
 * <p>For a missing key, the version, revisions and lease are all 0, and every condition on the value is false. A range
 * that contains no keys is treated as a single missing key.
 */
public final class Condition {
    private static final Bytes NO_VALUE = Bytes.utf8("");

    private final Parts parts;

    private record Parts(KeyRange range, Target target, Relation relation, long number, Bytes value) {}

    /** What a condition compares. */
    public enum Target {
        /** The number of writes since the key was created. */
        VERSION,
        /** The revision at which the key was created. */
        CREATE_REVISION,
        /** The revision at which the key was last written. */
        MOD_REVISION,
        /** The value. */
        VALUE,
        /** The ID of the key's lease. */
        LEASE
    }

    /** The comparison operator, with the stored value on the left and the given value on the right. */
    public enum Relation {
        /** Both are the same. */
        EQUAL,
        /** The stored value is greater than the given one. */
        GREATER,
        /** The stored value is less than the given one. */
        LESS,
        /** They differ. */
        NOT_EQUAL
    }

    private Condition(Parts parts) {
        this.parts = parts;
    }

    /** The key exists. */
    public static Condition exists(String key) {
        return createRevision(key).isNot(0);
    }

    /** The key does not exist. */
    public static Condition missing(String key) {
        return missing(KeyRange.key(key));
    }

    /** No key in the range exists. */
    public static Condition missing(KeyRange range) {
        return createRevision(range).is(0);
    }

    /** The key has not been written or deleted since the entry was read. */
    public static Condition unchanged(KeyValue entry) {
        return modRevision(KeyRange.key(requireNonNull(entry, "entry").keyBytes()))
                .is(entry.modRevision());
    }

    /** The key exists and has this value. */
    public static Condition valueIs(String key, String value) {
        return value(key).is(value);
    }

    /** The key exists and has this value. */
    public static Condition valueIs(String key, Bytes value) {
        return value(key).is(value);
    }

    /** Compares the value. */
    public static ValueComparison value(String key) {
        return value(KeyRange.key(key));
    }

    /** Compares the value of each key in the range. */
    public static ValueComparison value(KeyRange range) {
        return new ValueComparison(range);
    }

    /** Compares the revision at which the key was last written. */
    public static Comparison modRevision(String key) {
        return modRevision(KeyRange.key(key));
    }

    /** Compares the revision at which each key in the range was last written. */
    public static Comparison modRevision(KeyRange range) {
        return new Comparison(range, Target.MOD_REVISION);
    }

    /** Compares the revision at which the key was created. */
    public static Comparison createRevision(String key) {
        return createRevision(KeyRange.key(key));
    }

    /** Compares the revision at which each key in the range was created. */
    public static Comparison createRevision(KeyRange range) {
        return new Comparison(range, Target.CREATE_REVISION);
    }

    /** Compares the number of writes since the key was created. */
    public static Comparison version(String key) {
        return version(KeyRange.key(key));
    }

    /** Compares the number of writes since each key in the range was created. */
    public static Comparison version(KeyRange range) {
        return new Comparison(range, Target.VERSION);
    }

    /** Compares the ID of the key's lease. */
    public static Comparison lease(String key) {
        return lease(KeyRange.key(key));
    }

    /** Compares the lease ID of each key in the range. */
    public static Comparison lease(KeyRange range) {
        return new Comparison(range, Target.LEASE);
    }

    /** Returns the keys that must all meet the condition. */
    public KeyRange range() {
        return parts.range;
    }

    /** Returns what is compared. */
    public Target target() {
        return parts.target;
    }

    /** Returns the operator that compares the target with {@link #number()} or {@link #valueBytes()}. */
    public Relation relation() {
        return parts.relation;
    }

    /** Returns the number to compare with, or 0 if the value is compared. */
    public long number() {
        return parts.number;
    }

    /** Returns the value to compare with, which is empty if a number is compared. */
    public Bytes valueBytes() {
        return parts.value;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Condition that && parts.equals(that.parts);
    }

    @Override
    public int hashCode() {
        return parts.hashCode();
    }

    /** Returns a one-line description, such as {@code "state" MOD_REVISION EQUAL 7}. It does not show a value. */
    @Override
    public String toString() {
        return range() + " " + target() + " " + relation() + (target() == Target.VALUE ? "" : " " + number());
    }

    /** Builds a condition on a key's version, revision or lease ID. */
    public static final class Comparison {
        private final KeyRange range;
        private final Target target;

        private Comparison(KeyRange range, Target target) {
            this.range = requireNonNull(range, "range");
            this.target = target;
        }

        /** The numbers are the same. */
        public Condition is(long number) {
            return with(Relation.EQUAL, number);
        }

        /** The numbers differ. */
        public Condition isNot(long number) {
            return with(Relation.NOT_EQUAL, number);
        }

        /** The stored number is greater than {@code number}. */
        public Condition greaterThan(long number) {
            return with(Relation.GREATER, number);
        }

        /** The stored number is less than {@code number}. */
        public Condition lessThan(long number) {
            return with(Relation.LESS, number);
        }

        private Condition with(Relation relation, long number) {
            if (target != Target.LEASE) {
                Revisions.require(target + " comparison value", number);
            }
            return new Condition(new Parts(range, target, relation, number, NO_VALUE));
        }
    }

    /**
     * Builds a condition on a key's value.
     *
     * <p>etcd compares byte by byte, so "10" is less than "9".
     */
    public static final class ValueComparison {
        private final KeyRange range;

        private ValueComparison(KeyRange range) {
            this.range = requireNonNull(range, "range");
        }

        /** The key exists and has this value. */
        public Condition is(String value) {
            return is(Bytes.utf8(requireNonNull(value, "value")));
        }

        /** The key exists and has this value. */
        public Condition is(Bytes value) {
            return with(Relation.EQUAL, value);
        }

        /** The key exists and has a different value. */
        public Condition isNot(String value) {
            return isNot(Bytes.utf8(requireNonNull(value, "value")));
        }

        /** The key exists and has a different value. */
        public Condition isNot(Bytes value) {
            return with(Relation.NOT_EQUAL, value);
        }

        /** The key exists, and its value is greater than this one. */
        public Condition greaterThan(String value) {
            return greaterThan(Bytes.utf8(requireNonNull(value, "value")));
        }

        /** The key exists, and its value is greater than this one. */
        public Condition greaterThan(Bytes value) {
            return with(Relation.GREATER, value);
        }

        /** The key exists, and its value is less than this one. */
        public Condition lessThan(String value) {
            return lessThan(Bytes.utf8(requireNonNull(value, "value")));
        }

        /** The key exists, and its value is less than this one. */
        public Condition lessThan(Bytes value) {
            return with(Relation.LESS, value);
        }

        private Condition with(Relation relation, Bytes value) {
            return new Condition(new Parts(range, Target.VALUE, relation, 0, requireNonNull(value, "value")));
        }
    }
}
