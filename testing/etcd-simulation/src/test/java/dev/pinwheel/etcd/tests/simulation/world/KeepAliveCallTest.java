package dev.pinwheel.etcd.tests.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a lease renewal that reaches a follower right after the leader fails. */
class KeepAliveCallTest {
    private static final long LEASE = 7;

    @ParameterizedTest
    @CsvSource({"stop, message", "freeze, status 14 etcdserver: no leader", "cutOff, status 14 etcdserver: no leader"})
    void renewal_goesToNextLeader_unlessTheOldOneHangs(String fault, String outcome) {
        World.run(WorldOptions.of(1), world -> {
            Cluster cluster = world.cluster();
            cluster.execute(new LeaseGrant(LEASE, 10));
            int leader = cluster.leader().orElseThrow();
            RawCall renewals = RawCall.stream(world, (leader + 1) % 3, "Lease/LeaseKeepAlive");
            world.sleep(Duration.ofSeconds(1));
            switch (fault) {
                case "stop" -> cluster.stop(leader);
                case "freeze" -> cluster.freeze(leader);
                default -> cluster.cutOff(leader);
            }
            renewals.send(renewal -> renewal.number(1, LEASE));
            world.sleep(Duration.ofSeconds(8));

            assertThat(renewals.outcome()).isEqualTo(outcome);
        });
    }
}
