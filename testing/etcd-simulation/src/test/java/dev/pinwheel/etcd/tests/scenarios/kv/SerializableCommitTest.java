package dev.pinwheel.etcd.tests.scenarios.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which transactions a member can serve without a leader (K3.9). */
class SerializableCommitTest {
    private static final Get LOCAL = Get.key("key").serializable();

    @Test
    void onlySerializableGets_needNoLeader() {
        World.run(WorldOptions.of(1), world -> {
            Kv kv = withoutLeader(world);

            for (Kv view : List.of(kv, kv.exactlyOnce(), kv.joined())) {
                assertThat(view.commit(Txn.when().then(LOCAL, LOCAL)).results())
                        .extracting(result -> ((Get.Result) result).count())
                        .containsExactly(1L, 1L);
            }
        });
    }

    @Test
    void otherTransactions_needALeader() {
        List<Txn> others = List.of(
                Txn.when(),
                Txn.when(Condition.exists("key")).then(LOCAL),
                Txn.when().then(LOCAL, Get.key("key")),
                Txn.when().then(LOCAL).otherwise(Get.key("key")),
                Txn.when().then(Txn.when().then(LOCAL)),
                Txn.when().then(LOCAL, Put.of("other", "value")));
        World.run(WorldOptions.of(1), world -> {
            Kv kv = withoutLeader(world);

            for (Txn txn : others) {
                assertThatThrownBy(() -> kv.commit(txn), "%s", txn)
                        .isInstanceOf(EtcdException.class)
                        .hasMessageContaining("no leader");
            }
        });
    }

    private static Kv withoutLeader(World world) {
        Kv kv = world.client("a").kv();
        kv.put("key", "value");
        world.settle();
        world.cluster().stop(0);
        world.cluster().stop(1);
        world.sleep(Duration.ofSeconds(5));
        return kv;
    }
}
