package dev.pinwheel.etcd.migrate;

import java.util.Optional;

/** How far a copy has come since it was started. Immutable. */
public final class Progress {
    static final Progress START = new Progress(new Counts(0, 0, 0, 0), false, 1, Optional.empty());

    private record Counts(long copied, long deleted, long leftOut, long snapshots) {}

    private final Counts counts;
    private final boolean isFollowing;
    private final long behind;
    private final Optional<String> problem;

    private Progress(Counts counts, boolean isFollowing, long behind, Optional<String> problem) {
        this.counts = counts;
        this.isFollowing = isFollowing;
        this.behind = behind;
        this.problem = problem;
    }

    /** Returns how often the copy has written a key to v3. */
    public long keysCopied() {
        return counts.copied();
    }

    /** Returns how often the copy has deleted a key from v3. */
    public long keysDeleted() {
        return counts.deleted();
    }

    /** Returns how many keys of the last snapshot were not copied. A {@link Comparison} names them. */
    public long keysLeftOut() {
        return counts.leftOut();
    }

    /** Returns how often the copy has gone through the whole tree, as it does at its start and after a gap. */
    public long snapshots() {
        return counts.snapshots();
    }

    /** Returns whether the copy applies single changes now, rather than a snapshot. */
    public boolean isFollowing() {
        return isFollowing;
    }

    /**
     * Returns an estimate of the changes that v3 lacks, without those of the last second. During a snapshot, returns
     * its remaining keys. At least 1 while the copy cannot tell. For some seconds after a v2 member has stopped, the
     * estimate can be too low: only a {@link Comparison} proves that v3 has everything.
     */
    public long changesBehind() {
        return Math.max(behind, problem.isPresent() ? 1 : 0);
    }

    /** Returns the last failure while the copy waits for a cluster. */
    public Optional<String> problem() {
        return problem;
    }

    Progress plus(long copied, long deleted) {
        return with(new Counts(keysCopied() + copied, keysDeleted() + deleted, keysLeftOut(), snapshots()));
    }

    Progress afterSnapshot(long leftOut) {
        return with(new Counts(keysCopied(), keysDeleted(), leftOut, snapshots() + 1));
    }

    Progress behind(boolean following, long changes) {
        return new Progress(counts, following, changes, problem);
    }

    Progress withProblem(Optional<String> newProblem) {
        return new Progress(counts, isFollowing, behind, newProblem);
    }

    private Progress with(Counts newCounts) {
        return new Progress(newCounts, isFollowing, behind, problem);
    }

    @Override
    public String toString() {
        return keysCopied() + " keys copied, " + keysDeleted() + " deleted, " + keysLeftOut() + " left out, "
                + changesBehind() + " changes behind";
    }
}
