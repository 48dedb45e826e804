package dev.pinwheel.etcd.tests.scenarios.kv;

import static dev.pinwheel.etcd.tests.scenarios.Timing.ONE_MEMBER;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when asynchronous puts are applied in call order, even though the caller doesn't wait for each (F22.6). */
@Tag("slow")
class PutOrderTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    enum Write {
        PLAIN,
        TIMED,
        ONCE,
        ONCE_TIMED,
        JOINED,
        JOINED_TIMED,
        JOINED_ONCE,
        JOINED_ONCE_TIMED;

        CompletableFuture<Put.Result> start(EtcdClient client) {
            AsyncKv plain = client.async().kv();
            AsyncKv once = name().contains("ONCE") ? plain.exactlyOnce() : plain;
            AsyncKv kv = name().contains("JOINED") ? once.joined() : once;
            Put put = Put.of("key", "value");
            return kv.put(name().contains("TIMED") ? put.withTtl(TTL) : put);
        }
    }

    private final List<CompletableFuture<Put.Result>> puts = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void limitOfOne_afterASlowSpell_keepsTheOrder(Write write) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = warm(world.client("a", builder -> builder.maxConcurrentCalls(1)));

            putDuringASlowSpell(world, client, write);

            assertInOrder();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "JOINED", "JOINED_TIMED", "JOINED_ONCE", "JOINED_ONCE_TIMED"})
    void limitOfOne_afterAStall_keepsTheOrder(Write write) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = warm(world.client("a", builder -> builder.maxConcurrentCalls(1)));
            world.cluster().freeze(0);
            world.after(ofSeconds(15), () -> world.cluster().thaw(0));

            putForTwentySeconds(world, client, write);
            world.sleep(ofSeconds(11));

            assertInOrder();
        });
    }

    @ParameterizedTest
    @CsvSource({"JOINED, 2", "JOINED_TIMED, 2", "JOINED_ONCE, 2", "JOINED_ONCE_TIMED, 2", "JOINED, 256"})
    void joinedPuts_ofOneKey_keepTheOrderWithAnyLimit(Write write, int limit) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = warm(world.client("a", builder -> builder.maxConcurrentCalls(limit)));

            putDuringASlowSpell(world, client, write);

            assertInOrder();
        });
    }

    @ParameterizedTest
    @EnumSource(names = "JOINED.*", mode = EnumSource.Mode.MATCH_ALL)
    void joinedPuts_thatWaitForEtcd_keepTheOrder(Write write) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = warm(world.client("a", EtcdClient.Builder::waitForReady));
            world.cluster().stop(0);
            world.after(ofSeconds(5), () -> world.cluster().start(0));

            putForTwentySeconds(world, client, write);
            world.sleep(ofSeconds(11));

            assertInOrder();
        });
    }

    @Test
    void limitOfOne_putThatWasShed_failsUnsent() {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = warm(world.client("a", builder -> builder.maxConcurrentCalls(1)));

            putDuringASlowSpell(world, client, Write.PLAIN);

            assertThat(puts.get(150))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .withMessageContaining("while the client was overloaded")
                    .isInstanceOfSatisfying(
                            EtcdException.class,
                            failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMED", "ONCE"})
    void limitOfOne_putWithSeveralRequests_canBeOvertaken(Write first) {
        World.run(ONE_MEMBER, world -> {
            EtcdClient client = world.client("a", builder -> builder.maxConcurrentCalls(1));

            puts.add(first.start(client));
            puts.add(Write.PLAIN.start(client));
            world.sleep(ofSeconds(1));

            assertThat(revisions().get(0)).isGreaterThan(revisions().get(1));
        });
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, false", "JOINED, true"})
    void limitOfOne_leavingAMember_keepsOnlyJoinedPutsInOrder(Write write, boolean keepsOrder) {
        World.run(WorldOptions.of(1), world -> {
            EtcdClient client = warm(world.client("a", builder -> builder.maxConcurrentCalls(1)));
            int follower = 1;
            world.cluster().freeze(follower);
            world.after(ofMillis(1_200), () -> world.cluster().thaw(follower));

            putForTwentySeconds(world, client, write);

            assertThat(revisions()).hasSize(200);
            assertThat(revisions().get(0) < revisions().get(1)).isEqualTo(keepsOrder);
        });
    }

    private static EtcdClient warm(EtcdClient client) {
        client.kv().exactlyOnce().put("warm", "up");
        return client;
    }

    private void putDuringASlowSpell(World world, EtcdClient client, Write write) {
        world.network().slowDown(ofSeconds(2));
        putForTwentySeconds(world, client, write);
        world.network().slowDown(Duration.ZERO);
        world.sleep(ofSeconds(11));
    }

    private void putForTwentySeconds(World world, EtcdClient client, Write write) {
        for (int i = 0; i < 200; i++) {
            puts.add(write.start(client));
            world.sleep(ofMillis(100));
        }
    }

    private void assertInOrder() {
        assertThat(puts).allMatch(CompletableFuture::isDone).last().matches(put -> !put.isCompletedExceptionally());
        assertThat(revisions()).hasSizeGreaterThan(10).isSorted();
    }

    /** Returns the revisions of the successful puts, in call order. */
    private List<Long> revisions() {
        return puts.stream()
                .filter(put -> put.isDone() && !put.isCompletedExceptionally())
                .map(put -> put.join().header().revision())
                .toList();
    }
}
