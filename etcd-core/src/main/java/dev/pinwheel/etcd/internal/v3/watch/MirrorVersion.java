package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.observe.WatchLag;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;

/**
 * Identifies one state of a mirror, without retaining its entries. Revisions alone cannot order the states, because
 * they go backwards when the cluster is restored. Thread-safe.
 */
final class MirrorVersion {
    private static final long NO_SNAPSHOT = -1;

    private final ClientRuntime runtime;
    private final WatchLag outdated;
    private final long number;
    private final long revision;

    /** The number of the latest version that came from a snapshot. Revisions only increase until the next snapshot. */
    private final long snapshot;

    private volatile long nextRevision;

    /** Creates the version of a mirror that has not loaded its entries yet. */
    MirrorVersion(ClientRuntime runtime) {
        this(runtime, 0, 0, NO_SNAPSHOT);
    }

    private MirrorVersion(ClientRuntime runtime, long number, long revision, long snapshot) {
        this.runtime = runtime;
        this.outdated = new WatchLag(runtime);
        this.number = number;
        this.revision = revision;
        this.snapshot = snapshot;
    }

    /** Records that the mirror changes at {@code revision}, and returns the version after that change. */
    MirrorVersion next(long revision, boolean isSnapshot) {
        nextRevision = revision;
        outdated.behind();
        return new MirrorVersion(runtime, number + 1, revision, isSnapshot ? number + 1 : snapshot);
    }

    /** Returns the version to report for a listener until its first call, which delivers this version, has ended. */
    MirrorVersion beforeFirstCall() {
        MirrorVersion before = new MirrorVersion(runtime, number - 1, 0, NO_SNAPSHOT);
        before.outdated.behind();
        return before;
    }

    /** Returns the time since the next version replaced this one, or zero if this one is current. */
    long nanosOutdated() {
        return outdated.nanos();
    }

    /** Returns the revision of the change that created this version. */
    long revision() {
        return revision;
    }

    long snapshot() {
        return snapshot;
    }

    boolean isBefore(MirrorVersion other) {
        return number < other.number;
    }

    /** Returns whether this version has all the changes that {@code other} has up to {@code revision}. */
    boolean includes(MirrorVersion other, long revision) {
        return !isBefore(other) || (snapshot == other.snapshot && revision < nextRevision);
    }
}
