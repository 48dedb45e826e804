package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.protocol.Origin;
import java.net.URI;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Counts how many targets have responded with each cluster ID; see {@link FirstProbes}. Not thread-safe. */
final class Votes {
    /**
     * The response of one target.
     *
     * @param origin where the response comes from; its cluster ID is 0 if the response names no cluster
     * @param isLone whether the member has said that it is the only voting member of its cluster
     */
    record Vote(Origin origin, boolean isLone) {}

    private final long servers;
    private final Map<URI, Vote> votes = new LinkedHashMap<>();

    Votes(List<URI> targets) {
        this.servers = Targets.serverCount(targets);
    }

    /**
     * Records a vote if it has a cluster ID. A target's later vote replaces its earlier one, unless the earlier one
     * identified a lone member. That vote is kept because the probe without a token cannot detect lone members.
     */
    void add(URI target, Vote vote) {
        if (vote.origin().cluster() != 0) {
            votes.merge(target, vote, (earlier, later) -> earlier.isLone() ? earlier : later);
        }
    }

    boolean hasVoted(URI target) {
        return votes.containsKey(target);
    }

    boolean hasMajority() {
        return winner().filter(most -> 2 * count(most.cluster()) > servers).isPresent();
    }

    /**
     * Returns the cluster with the most votes. A cluster with only one voting member loses a tie. Any other tie goes to
     * the cluster that has responded first.
     */
    Optional<Origin> winner() {
        Comparator<Long> byStrength = Comparator.comparingLong(this::count).thenComparing(id -> !isLone(id));
        return votes.values().stream()
                .map(Vote::origin)
                .reduce((one, other) -> byStrength.compare(other.cluster(), one.cluster()) > 0 ? other : one);
    }

    /**
     * Returns whether the client should switch from its current cluster to the winner. The winner needs at least two
     * votes, and more than the current cluster has. If the current cluster is known to have only one voting member, a
     * single vote for a larger cluster is enough.
     */
    boolean outvotes(long winner, long present) {
        return count(winner) > Math.max(1, count(present)) || (isLone(present) && !isLone(winner));
    }

    void forEach(BiConsumer<URI, Origin> action) {
        votes.forEach((target, vote) -> action.accept(target, vote.origin()));
    }

    private boolean isLone(long cluster) {
        return votes.values().stream()
                .anyMatch(vote -> vote.isLone() && vote.origin().cluster() == cluster);
    }

    private long count(long cluster) {
        return Targets.serverCount(votes.entrySet().stream()
                .filter(vote -> vote.getValue().origin().cluster() == cluster)
                .map(Map.Entry::getKey)
                .toList());
    }
}
