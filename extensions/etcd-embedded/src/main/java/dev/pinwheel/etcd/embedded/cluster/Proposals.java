package dev.pinwheel.etcd.embedded.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * The proposals that a member holds while it has no quorum. Those accepted by an isolated leader can still be applied
 * after their clients have timed out.
 */
final class Proposals {
    private final List<Proposal> uncommitted = new ArrayList<>();
    private final List<Proposal> waiting = new ArrayList<>();

    /**
     * Adds a proposal that an isolated leader has accepted. The cluster applies it if the same leader gets a quorum
     * before another member does.
     */
    void addUncommitted(Proposal proposal) {
        uncommitted.add(proposal);
    }

    /** Adds a proposal that waits for a leader until its deadline. */
    void addWaiting(Proposal proposal) {
        waiting.add(proposal);
    }

    int uncommitted() {
        return uncommitted.size();
    }

    List<Proposal> takeUncommitted() {
        return takeAll(uncommitted);
    }

    List<Proposal> takeWaiting(long now) {
        return takeAll(waiting).stream()
                .filter(proposal -> proposal.isAwaited(now))
                .toList();
    }

    void clearUncommitted() {
        uncommitted.clear();
    }

    void clear() {
        uncommitted.clear();
        waiting.clear();
    }

    private static List<Proposal> takeAll(List<Proposal> proposals) {
        List<Proposal> all = List.copyOf(proposals);
        proposals.clear();
        return all;
    }
}
