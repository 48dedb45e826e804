package dev.pinwheel.etcd.tests.scenarios.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.recipes.EtcdSemaphore;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Shard;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Semaphores, read-write locks and shard workers must return to their normal throughput after a backlog. */
class BacklogTest {
    private static final Duration ROUND_TRIP = ofMillis(250);

    @Test
    @Tag("slow")
    void semaphore_afterItsHoldersHung_servesTheSameLoad() {
        run(world -> {
            EtcdSemaphore exports = Recipes.of(world.client("a")).semaphore("exports", 20);

            new Callers(world, _ -> exports.acquire(), ofMillis(1_250)).assertRecovery();
        });
    }

    @Test
    @Tag("slow")
    void readers_afterAWriterHung_areServedAsBefore() {
        run(world -> {
            EtcdReadWriteLock index = Recipes.of(world.client("a")).readWriteLock("index");
            IntFunction<Lock> acquire = number -> number % 12 == 0 ? index.acquireWrite() : index.acquireRead();

            new Callers(world, acquire, ofMillis(100)).assertRecovery();
        });
    }

    @Test
    void shards_ofAWorkerThatHasLeft_moveAllAtOnce() {
        run(world -> {
            Set<Integer> served = new HashSet<>();
            Worker leaving = Recipes.of(world.client("a")).shards("tasks", 64, _ -> work(world));
            Shard.Job noting = shard -> {
                served.add(shard.number());
                work(world);
            };
            try (Worker _ = Recipes.of(world.client("b")).shards("tasks", 64, noting)) {
                world.sleep(ofSeconds(10));
                assertThat(served).hasSize(32);

                leaving.close();
                world.sleep(ROUND_TRIP.multipliedBy(4));

                assertThat(served).hasSize(64);
            }
        });
    }

    private static void work(World world) {
        world.sleep(Duration.ofHours(1));
    }

    private static void run(World.Scenario scenario) {
        World.run(WorldOptions.of(1), world -> {
            world.network().slowDown(ROUND_TRIP);
            scenario.run(world);
            assertThat(world.uncaught()).isEmpty();
        });
    }

    /** Callers that arrive at a steady rate, and use a resource while they hold a lock. */
    private static final class Callers {
        private static final Duration INTERVAL = ofMillis(250);
        private static final Duration SHORT_WAIT = ofSeconds(3);

        private final World world;
        private final IntFunction<Lock> acquire;
        private final Duration use;
        private final List<Duration> waits = new ArrayList<>();
        private Duration hangsUntil = Duration.ZERO;
        private int arrived;
        private int served;

        Callers(World world, IntFunction<Lock> acquire, Duration use) {
            this.world = world;
            this.acquire = acquire;
            this.use = use;
        }

        void assertRecovery() {
            assertThat(waitsDuring(ofSeconds(12))).hasSizeGreaterThan(36).allMatch(Callers::isShort);

            hangsUntil = world.now().plusSeconds(10);
            assertThat(waitsDuring(ofSeconds(45))).anyMatch(wait -> !isShort(wait));

            assertThat(waitsDuring(ofSeconds(12))).hasSizeGreaterThan(36).allMatch(Callers::isShort);
            assertThat(world.awaitUntil(() -> served == arrived, ofSeconds(10))).isTrue();
        }

        private static boolean isShort(Duration wait) {
            return wait.compareTo(SHORT_WAIT) < 0;
        }

        /**
         * Starts callers at a steady rate for the given time, and returns the wait time of each lock acquired in that
         * period.
         */
        private List<Duration> waitsDuring(Duration time) {
            waits.clear();
            for (long left = time.dividedBy(INTERVAL); left > 0; left--) {
                int number = arrived++;
                world.keep(world.spawn("a", () -> call(number)));
                world.sleep(INTERVAL);
            }
            return List.copyOf(waits);
        }

        private int call(int number) {
            Duration asked = world.now();
            try (Lock _ = acquire.apply(number)) {
                waits.add(world.now().minus(asked));
                world.sleep(use);
                if (world.now().compareTo(hangsUntil) < 0) {
                    world.sleep(hangsUntil.minus(world.now()));
                }
            }
            return ++served;
        }
    }
}
