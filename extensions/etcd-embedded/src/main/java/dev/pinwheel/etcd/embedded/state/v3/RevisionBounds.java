package dev.pinwheel.etcd.embedded.state.v3;

/** Filters a range result by mod revision and create revision. A bound of 0 is ignored. */
public record RevisionBounds(long minModRevision, long maxModRevision, long minCreateRevision, long maxCreateRevision) {
    public static final RevisionBounds NONE = new RevisionBounds(0, 0, 0, 0);

    boolean include(KeyValue keyValue) {
        return isBetween(keyValue.modRevision(), minModRevision, maxModRevision)
                && isBetween(keyValue.createRevision(), minCreateRevision, maxCreateRevision);
    }

    private static boolean isBetween(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }
}
