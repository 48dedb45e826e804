package dev.pinwheel.etcd.embedded.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.cluster.members.Member;
import dev.pinwheel.etcd.embedded.cluster.members.Membership;
import dev.pinwheel.etcd.embedded.cluster.members.MembershipException;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests lease renewals sent to a follower that hasn't yet noticed that the leader (member 1) is unavailable. The
 * election timeout never elapses, so only the test changes the leader.
 */
final class LeaseForwardingTest {
    private static final long LEASE = 77;
    private static final long TTL = 3600;

    private final SettableClock clock = new SettableClock();
    private final List<Runnable> timers = new ArrayList<>();
    private final Membership membership = new Membership(LongStream.rangeClosed(1, 3)
            .mapToObj(id -> new Member(id, "m" + id, List.of(), List.of()))
            .toList());
    private final Replication replication = new Replication(
            membership,
            clock,
            new Timeouts(Duration.ofSeconds(7), Duration.ofMinutes(10), Duration.ZERO),
            (_, task) -> timers.add(task),
            EtcdVersion.V3_6);
    private final MemberControl leader = replication.control(1);
    private final V3Replica follower = replication.v3(3);

    @BeforeEach
    void grantLease() {
        assertThat(follower.execute(new LeaseGrant(LEASE, TTL))).isCompleted();
    }

    @Test
    void renewal_afterLeaderWasRemoved_goesToNextLeader() throws MembershipException {
        membership.remove(1);

        assertThat(renewThenElect(2)).isCompletedWithValue(TTL);
    }

    @Test
    void renewal_afterLeaderRestarted_goesToNextLeader() {
        leader.kill();
        leader.start();

        assertThat(renewThenElect(2)).isCompletedWithValue(TTL);
    }

    @Test
    void renewal_whenRestartedLeaderIsReelected_succeeds() {
        leader.kill();
        leader.start();

        assertThat(renewThenElect(1)).isCompletedWithValue(TTL);
    }

    @Test
    void renewal_forwardedToIsolatedLeader_timesOut() {
        leader.isolate();

        CompletableFuture<Long> renewal = renewThenElect(2);

        assertThat(renewal).isNotDone();
        passRequestTimeout();
        assertThat(renewal).isCompletedExceptionally();
    }

    @Test
    void renewal_thatTimedOut_doesNotExtendTheLeaseLater() {
        replication.control(3).isolate();
        CompletableFuture<?> renewal = follower.renew(LEASE);
        passRequestTimeout();
        assertThat(renewal).isCompletedExceptionally();
        clock.advance(Duration.ofSeconds(60));

        replication.control(3).heal();

        assertThat(follower.timeToLive(LEASE, false)
                        .thenApply(applied -> applied.result().ttl()))
                .isCompletedWithValue(TTL - 60);
    }

    private CompletableFuture<Long> renewThenElect(long member) {
        assertThat(replication.replica(3).leader()).contains(1L);
        CompletableFuture<Long> renewal = follower.renew(LEASE).thenApply(Applied::result);
        assertThat(renewal).isNotDone();
        assertThat(replication.control(member).becomeLeader()).isTrue();
        return renewal;
    }

    private void passRequestTimeout() {
        List.copyOf(timers).forEach(Runnable::run);
    }
}
