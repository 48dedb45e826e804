package dev.pinwheel.etcd.embedded.cluster;

import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;

/** What one member knows about the leader. Times are from {@link System#nanoTime}. */
final class LeaderView {
    private final long self;
    private final InstantSource clock;
    private long term = Leadership.FIRST_TERM;
    private OptionalLong leader;
    private OptionalLong missedSince = OptionalLong.empty();
    private ReportedLeader reportedLeader;

    LeaderView(long self, long firstLeader, InstantSource clock) {
        this.self = self;
        this.clock = clock;
        this.leader = OptionalLong.of(firstLeader);
        this.reportedLeader = new ReportedLeader(firstLeader, clock.instant());
    }

    /** Returns the term of the last election that the member knows of. */
    long term() {
        return term;
    }

    Optional<Long> leader() {
        return leader.isPresent() ? Optional.of(leader.getAsLong()) : Optional.empty();
    }

    boolean isLeader() {
        return leader.isPresent() && leader.getAsLong() == self;
    }

    ReportedLeader reportedLeader() {
        return reportedLeader;
    }

    /** If {@code newTerm} is newer than the current term, adopts it, forgets the old leader and returns true. */
    boolean observeTerm(long newTerm) {
        boolean isNew = newTerm > term;
        if (isNew) {
            term = newTerm;
            leader = OptionalLong.empty();
        }
        return isNew;
    }

    void becomeLeader(long newTerm) {
        term = newTerm;
        follow(self);
    }

    void follow(long newLeader) {
        leader = OptionalLong.of(newLeader);
        missedSince = OptionalLong.empty();
        report(newLeader);
    }

    /**
     * Records that the leader is unreachable. Once that has lasted for the election timeout, the member forgets the
     * leader.
     */
    void missLeader(long now, long electionTimeout) {
        if (missedSince.isEmpty()) {
            missedSince = OptionalLong.of(now);
        }
        if (now - missedSince.getAsLong() >= electionTimeout) {
            leader = OptionalLong.empty();
            report(self);
        }
    }

    /** Returns when the election timeout expires, or empty if the leader is reachable or already forgotten. */
    OptionalLong deadline(long electionTimeout) {
        return leader.isPresent() && missedSince.isPresent()
                ? OptionalLong.of(missedSince.getAsLong() + electionTimeout)
                : OptionalLong.empty();
    }

    /** Resets the election timer, because time spent paused does not count towards the timeout. */
    void resume() {
        missedSince = OptionalLong.empty();
    }

    void forget() {
        leader = OptionalLong.empty();
        missedSince = OptionalLong.empty();
    }

    private void report(long newLeader) {
        if (reportedLeader.id() != newLeader) {
            reportedLeader = new ReportedLeader(newLeader, clock.instant());
        }
    }
}
