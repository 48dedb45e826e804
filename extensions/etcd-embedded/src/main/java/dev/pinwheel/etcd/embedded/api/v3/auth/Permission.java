package dev.pinwheel.etcd.embedded.api.v3.auth;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Interval;

/**
 * A permission on a key or key range.
 *
 * @param type 0 for read, 1 for write, 2 for both; any other value grants nothing
 * @param rangeEnd empty for a single key, or a zero byte for no upper bound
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
