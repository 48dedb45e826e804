package dev.pinwheel.etcd.v2.stats;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;

/**
 * The state and the traffic of one member.
 *
 * @param id the member's id, in hexadecimal
 * @param name the member's name
 * @param state "StateLeader" or "StateFollower". Do not rely on it: a member without a leader may report "StateLeader"
 * @param startTime when the member started
 * @param leader the leader that the member follows
 * @param received requests that the member has received from its leader
 * @param sent requests that the member has sent as the leader
 */
public record SelfStats(
        String id, String name, String state, Instant startTime, Leader leader, Traffic received, Traffic sent) {

    /**
     * The leader that a member follows.
     *
     * @param id the leader's id, in hexadecimal; empty if there is none
     * @param uptime how long the member has followed this leader
     * @param startTime when the member started following this leader
     */
    public record Leader(String id, Duration uptime, Instant startTime) {

        public Leader {
            requireNonNull(id, "id");
            requireNonNull(uptime, "uptime");
            requireNonNull(startTime, "startTime");
        }
    }

    /**
     * Requests between members.
     *
     * @param requests the number of requests since the member started
     * @param requestsPerSecond the recent rate
     * @param bytesPerSecond the recent rate
     */
    public record Traffic(long requests, double requestsPerSecond, double bytesPerSecond) {}

    public SelfStats {
        requireNonNull(id, "id");
        requireNonNull(name, "name");
        requireNonNull(state, "state");
        requireNonNull(startTime, "startTime");
        requireNonNull(leader, "leader");
        requireNonNull(received, "received");
        requireNonNull(sent, "sent");
    }
}
