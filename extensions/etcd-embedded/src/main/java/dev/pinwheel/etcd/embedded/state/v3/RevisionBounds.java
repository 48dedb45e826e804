package dev.pinwheel.etcd.embedded.state.v3;

/** The revisions that the keys of a result may have. 0 means no bound. */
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
