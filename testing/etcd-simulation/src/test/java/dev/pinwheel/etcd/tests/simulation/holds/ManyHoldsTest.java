package dev.pinwheel.etcd.tests.simulation.holds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.run.InternalErrorLog;
import dev.pinwheel.etcd.tests.simulation.world.Commit;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs all recipes continuously in three simulated applications, while pausing and killing the applications and
 * injecting request faults.
 */
@Tag("stress")
class ManyHoldsTest {
    private static final int HOLDS_OF_A_WORLD = 1000;

    @Test
    @Tag("slow")
    void someHolds_haveNoViolation() {
        Ledger ledger = run(1, true, 40, done -> done.holds() >= 160);

        assertThat(ledger.violations()).isEmpty();
        assertThat(ledger.kinds()).containsExactlyInAnyOrder("reentrant", "read", "readWrite", "permit", "shard");
    }

    @Test
    @Tag("slow")
    @Tag("nightly")
    @Timeout(value = 10, unit = TimeUnit.MINUTES) // Allows for a busy machine.
    void withoutTheGuard_theLedgerFindsAViolation() {
        // Allow many acquisitions, because a pause does not always catch an application holding a lock, and the other
        // applications complete about 1,000 acquisitions per pause.
        Ledger ledger =
                run(1, false, 10, done -> !done.violations().isEmpty() || done.holds() >= 20 * HOLDS_OF_A_WORLD);

        assertThat(ledger.violations()).anyMatch(violation -> violation.contains("after the token"));
    }

    @Test
    @Tag("full")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void manyHolds_haveNoViolation() {
        for (int seed = 1, holds = 0; holds < 50_000; seed++) {
            Ledger ledger = run(seed, true, 100, done -> done.holds() >= HOLDS_OF_A_WORLD);
            holds += ledger.holds();
            System.out.println("ManyHoldsTest: seed " + seed + " has " + ledger + "; " + holds + " holds so far");
            assertThat(ledger.violations()).as("seed %d", seed).isEmpty();
        }
    }

    private static Ledger run(long seed, boolean isGuarded, int holdsBetweenFaults, Predicate<Ledger> isDone) {
        Ledger ledger = new Ledger();
        try (InternalErrorLog log = InternalErrorLog.open()) {
            World.run(
                    WorldOptions.random(seed),
                    world -> new Applications(world, isGuarded, ledger).play(holdsBetweenFaults, isDone));
            assertThat(log.failures()).isEmpty();
        }
        return ledger;
    }

    private static final class Applications {
        private final World world;
        private final boolean isGuarded;
        private final Ledger ledger;
        private final List<String> names = new ArrayList<>();
        private final Map<String, RecipeProcess> workloads = new HashMap<>();
        private final List<EtcdClient> clients = new ArrayList<>();
        private int commits;

        Applications(World world, boolean isGuarded, Ledger ledger) {
            this.world = world;
            this.isGuarded = isGuarded;
            this.ledger = ledger;
        }

        void play(int holdsBetweenFaults, Predicate<Ledger> isDone) {
            List<RequestFault> requestFaults = RequestFault.all();
            RandomGenerator random = world.random();
            for (int i = 0; i < 3; i++) {
                names.add(start());
            }
            world.requestFaults(request -> request.isProbe() || random.nextInt(300) != 0
                    ? RequestFault.NONE
                    : requestFaults.get(random.nextInt(requestFaults.size())));
            for (int fault = 0; !isDone.test(ledger); fault++) {
                awaitHolds(ledger.holds() + holdsBetweenFaults);
                world.releaseHeld();
                int index = random.nextInt(names.size());
                if (fault % 4 == 1) {
                    world.network().cutOff(names.get(index)); // To the cluster, this looks like a crash.
                    workloads.get(names.get(index)).stop();
                    names.set(index, start());
                } else {
                    world.pause(names.get(index), Duration.ofSeconds(6));
                    world.sleep(Duration.ofSeconds(6));
                }
            }
            workloads.values().forEach(RecipeProcess::stop);
            clients.forEach(EtcdClient::close);
            world.sleep(Duration.ofSeconds(10));
            assertThat(world.uncaught()).isEmpty();
            assertThat(world.remainingResources().threads()).isEmpty();
        }

        private String start() {
            String name = "p" + workloads.size();
            EtcdClient etcd = world.client(name);
            RecipeProcess workload = new RecipeProcess(etcd, isGuarded, world::sleep);
            clients.add(etcd);
            workloads.put(name, workload);
            world.spawn(name, () -> workload.start(1, task -> world.spawn(name, Executors.callable(task))));
            return name;
        }

        private void awaitHolds(int holds) {
            Duration end = world.now().plusMinutes(2);
            while (ledger.holds() < holds) {
                assertThat(world.now()).as("the recipes go on after %s", ledger).isLessThan(end);
                world.sleep(Duration.ofMillis(20));
                List<Commit> all = world.commitLog().commits();
                all.subList(commits, all.size()).stream()
                        .flatMap(commit -> commit.changes().stream())
                        .map(event -> event.keyValue())
                        .filter(entry -> entry.key().toString().startsWith(Ledger.PREFIX))
                        .forEach(entry ->
                                ledger.add(entry.key().toString(), entry.value().toString()));
                commits = all.size();
            }
        }
    }
}
