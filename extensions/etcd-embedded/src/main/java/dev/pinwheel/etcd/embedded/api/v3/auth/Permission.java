package dev.pinwheel.etcd.embedded.api.v3.auth;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Interval;

/**
 * The right to use some keys.
 *
 * @param type 0 for reading, 1 for writing, 2 for both; other numbers permit nothing
 * @param rangeEnd empty for a single key, a zero byte for all following keys
 */
public record Permission(int type, Bytes key, Bytes rangeEnd) {
    private static final int READ = 0;
    private static final int WRITE = 1;
    private static final int BOTH = 2;

    /** The permission that etcd shows for the role "root". */
    static final Permission ROOT = new Permission(BOTH, Bytes.EMPTY, new Bytes("\0"));

    boolean reads() {
        return type == READ || type == BOTH;
    }

    boolean writes() {
        return type == WRITE || type == BOTH;
    }

    boolean hasRange(Bytes otherKey, Bytes otherEnd) {
        return key.equals(otherKey) && rangeEnd.equals(otherEnd);
    }

    Interval interval() {
        return Interval.of(key, rangeEnd);
    }

    /** Returns whether the range can contain keys. */
    public boolean isValid() {
        return !key.isEmpty() && !interval().isEmpty();
    }
}
