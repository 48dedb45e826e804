package dev.pinwheel.etcd.tests.simulation.scripted;

import static dev.pinwheel.etcd.tests.scenarios.Timing.assertTakes;
import static dev.pinwheel.etcd.tests.scenarios.Timing.hitNext;
import static dev.pinwheel.etcd.tests.scenarios.Timing.sent;
import static dev.pinwheel.etcd.tests.simulation.scripted.AllowanceScenarios.allowed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import dev.pinwheel.etcd.tests.simulation.run.Script.At;
import dev.pinwheel.etcd.tests.simulation.run.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectRequestFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.StartWorkload;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.search.Search;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests delayed and lost lease grants. A grant that arrives after its retry must not revive a revoked lease. */
class LateGrantTest {

    @Test
    void repeatedGrant_doesNotHideARevocation() {
        allowed(
                new Step(new At(100), "a", new InjectRequestFault(RequestFault.RESPONSE_LOST, 0)),
                new Step(new At(100), "a", new StartWorkload(Workload.named("grant"), View.PLAIN, 2)),
                new Step(new AtRequest(1), "a", new InjectFault(Fault.OTHERS_REVOKE, 0)));
    }

    @Test
    void grant_answeredWhileTheClientCloses_isRevoked() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = world.client("a");
            // Revoking this lease keeps close() busy until the second grant's response arrives.
            world.keep(client.leases().grant(Duration.ofMinutes(1)));
            world.network().slowDown(Duration.ofMillis(100));
            var late = client.async().leases().grant(Duration.ofMinutes(1));
            world.sleep(Duration.ofMillis(50));

            client.close();

            assertThat(late).isCompleted();
            assertThat(world.commitLog().leases()).isEmpty();
        });
    }

    @Test
    void grant_afterALostResponse_takesOnlyOneMoreWrite() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = world.client("a");
            client.kv().get("key");
            world.cluster().slowDisk(Duration.ofSeconds(3));
            hitNext(world, 1, "Lease/LeaseGrant", RequestFault.RESPONSE_LOST);

            assertTakes(
                    world,
                    Duration.ofSeconds(6),
                    () -> world.keep(client.leases().grant(Duration.ofMinutes(1))));
        });
    }

    // L1.8
    @ParameterizedTest
    @CsvSource({"1, 0", "3, 0", "3, 1", "3, 2"})
    void grant_whoseMemberStops_leavesNoLeaseAfterClose(int members, int seed) {
        World.run(WorldOptions.of(seed).withMembers(members), world -> {
            EtcdClient client = world.client("a", builder -> builder.deadline(Duration.ofMinutes(1)));
            client.kv().get("key");
            hitNext(world, 1, "Lease/LeaseGrant", RequestFault.MEMBER_STOPS_AFTER);
            world.keep(client.leases().grant(Duration.ofMinutes(10)));

            client.close();

            assertThat(world.commitLog().leases()).isEmpty();
        });
    }

    @Test // L1.8
    void close_afterAFailedGrantAtAHangingMember_returnsAtOnce() {
        World.run(WorldOptions.of(1).withMembers(1), world -> {
            EtcdClient client = world.client("a");
            client.kv().get("key");
            world.cluster().freeze(0);
            EtcdClient hurried = client.withDeadline(Duration.ofMillis(500));
            assertThatThrownBy(() -> hurried.leases().grantOnce(Duration.ofMinutes(1)))
                    .isInstanceOf(EtcdException.class);
            world.sleep(Duration.ofMillis(100));

            assertTakes(world, Duration.ZERO, client::close);
        });
    }

    @Test
    void grants_inALongOutage_leaveOneRoundOfRevocations() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = world.client("a");
            client.kv().get("key");
            world.requestFaults(request ->
                    request.method().equals("Lease/LeaseGrant") ? RequestFault.RESPONSE_LOST : RequestFault.NONE);
            while (sent(world, "Lease/LeaseGrant") < 200) {
                assertThatThrownBy(() -> client.leases().grant(Duration.ofHours(1)))
                        .isInstanceOf(EtcdException.class);
            }
            assertThat(sent(world, "Lease/LeaseRevoke")).isZero();
            world.heal();

            world.keep(client.leases().grant(Duration.ofHours(1)));
            world.sleep(Duration.ofSeconds(5));

            assertThat(sent(world, "Lease/LeaseRevoke")).isEqualTo(128);
        });
    }

    @Test
    void withTtl_whoseOtherGrantFails_revokesTheAnsweredOne() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = world.client("a");
            client.kv().get("key");
            AtomicInteger grants = new AtomicInteger();
            world.requestFaults(request -> request.method().equals("Lease/LeaseGrant") && grants.incrementAndGet() > 1
                    ? RequestFault.REQUEST_SWALLOWED
                    : RequestFault.NONE);
            Duration ttl = Duration.ofMinutes(10);
            Txn both = Txn.when()
                    .then(Put.of("a", "").withTtl(ttl), Put.of("b", "").withTtl(ttl));

            assertThatThrownBy(() ->
                            client.withDeadline(Duration.ofSeconds(1)).kv().commit(both))
                    .isInstanceOf(EtcdException.class);
            world.sleep(Duration.ofSeconds(5));

            assertThat(sent(world, "Lease/LeaseRevoke")).isOne();
            assertThat(world.remainingResources().leases()).isEmpty();
        });
    }

    /**
     * Delays two requests until the workload has finished: the first, which is often a lease grant, and a later one.
     */
    @Test
    @Tag("slow")
    void grantAndWrite_bothLate_breakNoGuarantee() {
        Search search = new Search("LateGrantTest");
        for (Workload workload : Workload.all()) {
            for (int seed = 0; seed < 4 && workload.kind() != Workload.Kind.LOAD; seed++) {
                List<Step> steps = List.of(
                        new Step(new At(100), "a", new InjectRequestFault(RequestFault.HELD, 0)),
                        new Step(new At(100), "a", new InjectRequestFault(RequestFault.HELD, 2 + seed)),
                        new Step(new At(100), "a", new StartWorkload(workload, View.PLAIN, seed)));
                search.run(new Script(WorldOptions.of(seed), steps), "-Dsimulation.whole=true");
            }
        }
        search.conclude();
    }
}
