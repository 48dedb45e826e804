package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinwheel.etcd.tests.simulation.world.Request;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lease.Lease;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal does not name its cluster (C10). */
class OtherClusterTest {

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "2, true", "0, false", "1, false", "2, false"})
    void revocation_refusedByOtherCluster_reachesOwnCluster(int member, boolean closes) {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = world.client("a");
            Lease lease = world.keep(client.leases().grant(Duration.ofMinutes(5)));
            world.network().replaceByStranger(member);
            world.sleep(Duration.ofMillis(5));

            if (closes) {
                lease.close();
            } else {
                client.leases().revoke(lease.id());
            }

            assertEquals(List.of(), List.copyOf(world.remains().leases()));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void login_answeredByOtherCluster_goesOnToOwnCluster(int member) {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            EtcdClient client = world.client("a");
            client.kv().put("key", "first");
            world.network().replaceByStranger(member);
            world.sleep(Duration.ofMillis(5));
            int before = world.requests().size();

            client.kv().put("key", "second");

            assertThat(world.requests().stream().skip(before).map(Request::method))
                    .filteredOn("KV/Put"::equals)
                    .hasSizeLessThanOrEqualTo(2);
        });
    }
}
