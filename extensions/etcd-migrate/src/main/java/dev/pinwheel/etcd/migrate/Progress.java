package dev.pinwheel.etcd.migrate;

import java.util.Optional;

/** A copy's progress since it was started. Immutable. */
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

    /** Returns how many times the copy has written a key to v3. */
    public long keysCopied() {
        return counts.copied();
    }

    /** Returns how many times the copy has deleted a key from v3. */
    public long keysDeleted() {
        return counts.deleted();
    }

    /** Returns how many keys of the last snapshot were not copied. A {@link Comparison} names them. */
    public long keysLeftOut() {
        return counts.leftOut();
    }

    /**
     * Returns how many full snapshots have been copied. The copy takes one at startup and, for example, after a watch
     * gap.
     */
    public long snapshots() {
        return counts.snapshots();
    }

    /** Returns whether the copy is currently following individual changes, rather than copying a snapshot. */
    public boolean isFollowing() {
        return isFollowing;
    }

    /**
     * Estimates how many changes v3 is missing, excluding those from the last second. During a snapshot, returns the
     * number of keys remaining. Returns at least 1 while the lag is unknown.
     *
     * <p>The estimate can be too low for a few seconds after a v2 member stops. Only a {@link Comparison} proves that
     * v3 is complete.
     */
    public long changesBehind() {
        return Math.max(behind, problem.isPresent() ? 1 : 0);
    }

    /**
     * Returns the latest error message while the copy is retrying a request. A successful retry clears it, but stopping
     * the copy does not.
     */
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
