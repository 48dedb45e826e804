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

/** Counts the clusters that the targets of a new client have named; see {@link FirstProbes}. Not thread-safe. */
final class Votes {
    /**
     * The answer of one target.
     *
     * @param origin has the cluster id 0 if the answer names no cluster
     * @param isLone whether the member has said that it is the only voter of its cluster
     */
    record Vote(Origin origin, boolean isLone) {}

    private final long servers;
    private final Map<URI, Vote> votes = new LinkedHashMap<>();

    Votes(List<URI> targets) {
        this.servers = Targets.serverCount(targets);
    }

    /** Counts an answer if it names a cluster. A target has one vote, and only one of its probes shows the members. */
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

    /** Returns the cluster with the most votes. A lone member loses a tie, and otherwise the first answer wins it. */
    Optional<Origin> winner() {
        Comparator<Long> byStrength = Comparator.comparingLong(this::count).thenComparing(id -> !isLone(id));
        return votes.values().stream()
                .map(Vote::origin)
                .reduce((one, other) -> byStrength.compare(other.cluster(), one.cluster()) > 0 ? other : one);
    }

    /**
     * Returns whether the client has to leave its present cluster for the winner. One vote only beats a lone member.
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
