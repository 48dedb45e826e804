package dev.pinwheel.etcd.tests.scenarios.kv;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If the user sets a deadline, an exactly-once write spends up to two thirds of it waiting for a leader (F3.2). */
class ExactlyOnceWithoutLeaderTest {
    private static final Duration DEADLINE = ofSeconds(60);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void put_outlastsTheElection(boolean hasGuard) {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = withoutLeader(world, hasGuard);
            world.after(ofSeconds(25), () -> world.cluster().start(1));

            client.kv().exactlyOnce().put("key", "value");

            assertThat(client.kv().get("key").map(KeyValue::version)).contains(1L);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void put_ifNoLeaderComes_failsAfterTwoThirdsAsNotApplied(boolean hasGuard) {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = withoutLeader(world, hasGuard);
            Duration start = world.now();

            assertThatThrownBy(() -> client.kv().exactlyOnce().put("key", "value"))
                    .hasMessageContaining("no leader")
                    .isInstanceOfSatisfying(
                            ClusterException.class,
                            failed -> assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED));

            assertThat(world.now().minus(start)).isBetween(ofSeconds(39), ofSeconds(44));
        });
    }

    @Test
    void close_doesNotWaitForTheWrite() {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = withoutLeader(world, true);
            CompletableFuture<Put.Result> put =
                    client.async().kv().exactlyOnce().put("key", "value");
            assertThat(world.await(put, ofSeconds(5))).isFalse();
            Duration start = world.now();

            client.close();

            assertThat(world.now().minus(start))
                    .as("the revocation of the guard's lease")
                    .isLessThan(ofMillis(3_001));
            world.await(put, ofSeconds(1));
            assertThatThrownBy(() -> put.getNow(null))
                    .cause()
                    .isInstanceOfSatisfying(
                            CallCancelledException.class,
                            cancelled -> assertThat(cancelled.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        });
    }

    private static EtcdClient withoutLeader(World world, boolean hasGuard) {
        EtcdClient client = world.client("client", builder -> builder.deadline(DEADLINE));
        (hasGuard ? client.kv().exactlyOnce() : client.kv()).put("warm", "up");
        world.cluster().stop(1);
        world.cluster().stop(2);
        world.sleep(ofSeconds(6));
        return client;
    }
}
