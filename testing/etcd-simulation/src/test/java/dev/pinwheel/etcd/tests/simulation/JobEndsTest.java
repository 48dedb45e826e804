package dev.pinwheel.etcd.tests.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A job ends after a loss, or closes its own lock (L11). */
class JobEndsTest extends JobScenarios {

    @ParameterizedTest
    @EnumSource
    void action_thatBeginsAfterTheEndOfItsJob_runs(JobKind kind) {
        run((world, client) -> {
            Lock lost = loseDuringJob(world, kind, client);

            lost.onLost(() -> events.add("told"));
            world.sleep(ofMillis(10));

            assertThat(events).containsOnlyOnce("told");
        });
    }

    @ParameterizedTest
    @EnumSource
    void action_afterTheApplicationHasClosed_isDropped(JobKind kind) {
        run((world, client) -> {
            Lock lost = loseDuringJob(world, kind, client);

            lost.close();
            lost.onLost(() -> events.add("told"));
            world.sleep(ofMillis(10));

            assertThat(events).doesNotContain("told");
        });
    }

    /** Returns the lock of a job that has ended because of its loss. */
    private static Lock loseDuringJob(World world, JobKind kind, EtcdClient client) {
        List<Lock> locks = new ArrayList<>();
        kind.start(world, client, "it", lock -> {
            locks.add(lock);
            awaitInterrupt(world);
        });
        world.cluster().deleteAll();
        world.sleep(ofSeconds(2));
        return locks.get(0);
    }
}
