package dev.pinwheel.etcd.internal.v3.watch;

/**
 * Identifies one state of a mirror, without retaining its entries. Revisions alone cannot order the states, because
 * they go backwards when the cluster is restored. Thread-safe.
 */
final class MirrorVersion {
    private static final long NO_SNAPSHOT = -1;

    private final long number;

    /** The number of the latest version that came from a snapshot. Revisions only increase until the next snapshot. */
    private final long snapshot;

    private volatile long nextRevision;

    /** Creates the version of a mirror that has not loaded its entries yet. */
    MirrorVersion() {
        this(0, NO_SNAPSHOT);
    }

    private MirrorVersion(long number, long snapshot) {
        this.number = number;
        this.snapshot = snapshot;
    }

    /** Records that the mirror changes at {@code revision}, and returns the version after that change. */
    MirrorVersion next(long revision, boolean isSnapshot) {
        nextRevision = revision;
        return new MirrorVersion(number + 1, isSnapshot ? number + 1 : snapshot);
    }

    /** Returns the version to report for a listener until its first call, which delivers this version, has ended. */
    MirrorVersion beforeFirstCall() {
        return new MirrorVersion(number - 1, NO_SNAPSHOT);
    }

    boolean isBefore(MirrorVersion other) {
        return number < other.number;
    }

    /** Returns whether this version has all the changes that {@code other} has up to {@code revision}. */
    boolean includes(MirrorVersion other, long revision) {
        return !isBefore(other) || (snapshot == other.snapshot && revision < nextRevision);
    }
}
