package dev.pinwheel.etcd.tests.scenarios.locks;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Shard;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.ExclusiveKey;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A restore brings back a released key whose lease is still alive. Its old fencing token must not be used again (L3.3).
 */
class TokensAfterRestoreTest {
    private static final WorldOptions OPTIONS = WorldOptions.of(1).withMembers(1);
    private static final Duration TTL = ofSeconds(15);

    /** Gets a new entry each time a worker acquires shard 1, which is the shard that moves between workers. */
    private final List<Shard> owners = new ArrayList<>();

    private final List<Long> tokens = new ArrayList<>();

    @Test
    void shard_afterBumpedRestore_isClaimedAgain() {
        World.run(OPTIONS, world -> {
            long backup = moveShardAwayAndBack(world);

            world.cluster().restoreWithBump(backup, ofSeconds(1));
            world.sleep(ofSeconds(20));

            assertThat(tokens).isSorted().doesNotHaveDuplicates();
            assertThat(owners).map(Shard::isHeld).containsExactly(false, false, false, true);
        });
    }

    @Test
    void shard_afterRestoreWithoutBump_runsAgainAfterOneClaim() {
        World.run(OPTIONS, world -> {
            long backup = moveShardAwayAndBack(world);

            world.cluster().restore(backup);
            world.sleep(ofSeconds(20));

            assertThat(owners).map(Shard::isHeld).containsExactly(false, false, false, true);
            assertThat(world.commitLog().revision())
                    .as("one release and one claim")
                    .isEqualTo(backup + 2);
        });
    }

    @ParameterizedTest
    @EnumSource
    void lock_afterBumpedRestore_getsAHigherToken(LeftoverKeysTest.Kind kind) {
        World.run(OPTIONS, world -> {
            EtcdClient client = world.client("a");
            Lock first = kind.acquire(client, "job");
            long backup = world.commitLog().revision();
            first.close();
            long highest = world.commitLog().revision();

            world.cluster().restoreWithBump(backup, ofSeconds(1));
            world.sleep(ofSeconds(4));

            assertThat(kind.acquire(client, "job").fencingToken()).isGreaterThan(highest);
        });
    }

    @Test
    void exclusiveKey_afterBumpedRestore_getsAHigherToken() {
        World.run(OPTIONS, world -> {
            Session session = world.client("a").leases().openSession(TTL);
            ExclusiveKey first = session.claim(Put.of("owner", "a"));
            long backup = world.commitLog().revision();
            first.close();
            long highest = world.commitLog().revision();

            world.cluster().restoreWithBump(backup, ofSeconds(1));
            world.sleep(ofSeconds(4));

            assertThat(session.claim(Put.of("owner", "a")).fencingToken()).isGreaterThan(highest);
        });
    }

    /** Moves shard 1 to a second worker and back, and returns a revision from before the move. */
    private long moveShardAwayAndBack(World world) {
        startWorker(world, "a");
        long backup = world.commitLog().revision();
        startWorker(world, "b").close();
        world.sleep(ofSeconds(3));
        assertThat(owners).hasSize(3);
        return backup;
    }

    private Worker startWorker(World world, String client) {
        Worker worker = world.keep(Recipes.of(world.client(client)).withTtl(TTL).shards("workers", 2, shard -> {
            if (shard.number() == 1) {
                owners.add(shard);
                tokens.add(shard.fencingToken());
            }
            world.sleep(Duration.ofHours(1));
        }));
        world.sleep(ofSeconds(3));
        return worker;
    }
}
