package dev.pinwheel.etcd.v3.kv;

/**
 * A range of revisions.
 *
 * @param min the lowest revision, 0 for no limit
 * @param max the highest revision, 0 for no limit
 */
record Revisions(long min, long max) {
    static final Revisions ALL = new Revisions(0, 0);

    static Revisions between(long min, long max) {
        if (min < 0 || max < min || max == 0) {
            throw new IllegalArgumentException(
                    "revision range must satisfy 0 <= min <= max and max >= 1: min=" + min + ", max=" + max);
        }
        return new Revisions(min, max);
    }

    boolean isLimited() {
        return max != 0;
    }

    static long require(String name, long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException(name + " must not be negative: " + revision);
        }
        return revision;
    }
}
