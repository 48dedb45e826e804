package dev.pinwheel.etcd.tests.scenarios.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * etcd evaluates a transaction that has only conditions against the member's local data, which may be stale. The client
 * must still return an up-to-date result (K3).
 */
class ConditionsAloneTest {

    @Test
    void conditionsAlone_atLaggingMember_seeEarlierWrites() {
        World.run(WorldOptions.of(1), world -> {
            Kv kv = world.client("a").kv();
            kv.get("key");
            int member = world.requests().get(world.requests().size() - 1).member();
            assertThat(world.cluster().leader().orElseThrow()).isNotEqualTo(member);
            world.cluster().lag(member, Duration.ofMillis(100));
            world.cluster().put("key", "value");

            assertThat(kv.commit(Txn.when(Condition.exists("key"))).succeeded()).isTrue();
            Txn.Result failed = kv.commit(Txn.when(Condition.missing("key")));
            assertThat(failed.succeeded()).isFalse();
            assertThat(failed.results()).isEmpty();
        });
    }
}
