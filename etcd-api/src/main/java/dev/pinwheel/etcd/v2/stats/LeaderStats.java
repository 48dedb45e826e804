package dev.pinwheel.etcd.v2.stats;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The leader's statistics about its followers.
 *
 * @param leader the leader's id, in hexadecimal
 * @param followers the followers by id, in hexadecimal; empty if the leader is the only member
 */
public record LeaderStats(String leader, Map<String, Follower> followers) {

    /**
     * Requests from the leader to one follower.
     *
     * @param latency how long the requests took
     * @param success the number of successful requests
     * @param fail the number of failed requests
     */
    public record Follower(Latency latency, long success, long fail) {

        public Follower {
            requireNonNull(latency, "latency");
        }
    }

    /**
     * How long requests took.
     *
     * @param current the latency of the most recent request
     * @param minimum empty before the first success
     */
    public record Latency(
            Duration current,
            Duration average,
            Duration standardDeviation,
            Optional<Duration> minimum,
            Duration maximum) {

        public Latency {
            requireNonNull(current, "current");
            requireNonNull(average, "average");
            requireNonNull(standardDeviation, "standardDeviation");
            requireNonNull(minimum, "minimum");
            requireNonNull(maximum, "maximum");
        }
    }

    /** Copies the map. */
    public LeaderStats {
        requireNonNull(leader, "leader");
        followers = Map.copyOf(followers);
    }
}
