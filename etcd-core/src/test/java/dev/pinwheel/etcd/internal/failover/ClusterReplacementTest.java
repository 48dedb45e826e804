package dev.pinwheel.etcd.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests when the client concludes that its cluster was replaced, and accepts the new cluster ID (C10). */
class ClusterReplacementTest {
    private static final long OURS = 1;
    private static final long NEW = 2;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** Returns the state after one round of probes per second, from second {@code first} through {@code last}. */
    private static ClusterReplacement after(
            ClusterReplacement from, int first, int last, Set<Long> seen, boolean hasSilent) {
        ClusterReplacement state = from;
        for (int second = first; second <= last; second++) {
            state = state.after(OURS, seen, hasSilent, second * SECOND);
        }
        return state;
    }

    @Test
    void allShowOneNewId_isFollowedAfterEightRounds() {
        assertThat(after(ClusterReplacement.NONE, 1, 7, Set.of(NEW), false).isDecided())
                .isFalse();
        assertThat(after(ClusterReplacement.NONE, 1, 8, Set.of(NEW), false))
                .returns(true, ClusterReplacement::isDecided)
                .returns(NEW, ClusterReplacement::candidate);
    }

    @Test
    void silentTarget_agreesOnlyAfterOneMinute() {
        assertThat(after(ClusterReplacement.NONE, 0, 59, Set.of(NEW), true).isDecided())
                .isFalse();
        assertThat(after(ClusterReplacement.NONE, 0, 60, Set.of(NEW), true).isDecided())
                .isTrue();
    }

    @Test
    void oneAnswerOfOwnCluster_beginsTheMinuteAgain() {
        ClusterReplacement almost = after(ClusterReplacement.NONE, 0, 58, Set.of(NEW), true);
        ClusterReplacement contradicted = after(almost, 59, 59, Set.of(OURS, NEW), true);
        assertThat(after(contradicted, 60, 119, Set.of(NEW), true).isDecided()).isFalse();
    }

    @Test
    void twoNewIds_areNeverFollowed() {
        assertThat(after(ClusterReplacement.NONE, 0, 600, Set.of(NEW, 3L), false)
                        .isDecided())
                .isFalse();
    }
}
