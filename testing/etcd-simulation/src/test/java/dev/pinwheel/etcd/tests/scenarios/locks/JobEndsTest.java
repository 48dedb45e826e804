package dev.pinwheel.etcd.tests.scenarios.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.tests.scenarios.JobScenarios;
import dev.pinwheel.etcd.tests.simulation.world.Job;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests jobs that lose their lock, or close it themselves (L11). */
class JobEndsTest extends JobScenarios {

    @ParameterizedTest
    @EnumSource
    void action_thatBeginsAfterTheEndOfItsJob_runs(JobKind kind) {
        run((world, client) -> {
            Lock lost = loseDuringJob(world, kind, client);

            lost.onLost(() -> events.add("notified"));
            world.sleep(ofMillis(10));

            assertThat(events).containsOnlyOnce("notified");
        });
    }

    @ParameterizedTest
    @EnumSource
    void action_afterTheApplicationHasClosed_isDropped(JobKind kind) {
        run((world, client) -> {
            Lock lost = loseDuringJob(world, kind, client);

            lost.close();
            lost.onLost(() -> events.add("notified"));
            world.sleep(ofMillis(10));

            assertThat(events).doesNotContain("notified");
        });
    }

    @Test
    void whileHeld_whoseJobClosesTheLock_returnsTheResult() {
        run((world, client) -> {
            Job<?> call = JobKind.WHILE_HELD.start(world, client, "it", Lock::close);
            world.sleep(ofMillis(100));

            assertThat(call.result().getNow(null)).isEqualTo("result");
            assertThat(events).isEmpty();
        });
    }

    @Test
    void whileHeld_whoseJobClosesAndThrows_throwsTheSame() {
        run((world, client) -> {
            RuntimeException own = new IllegalArgumentException("of the job");
            Job<?> call = JobKind.WHILE_HELD.start(world, client, "it", lock -> {
                lock.close();
                throw own;
            });
            world.sleep(ofMillis(100));

            assertThatThrownBy(() -> call.result().getNow(null)).cause().isSameAs(own);
        });
    }

    @Test
    void whileHeld_closedUnderItsRunningJob_throws() {
        run((world, client) -> {
            Job<?> call = JobKind.WHILE_HELD.start(world, client, "it", lock -> {
                world.spawn("a", () -> catchThrowable(lock::close));
                world.sleep(ofMillis(100));
            });
            world.sleep(ofSeconds(1));

            assertThatThrownBy(() -> call.result().getNow(null)).hasCauseInstanceOf(LockLostException.class);
        });
    }

    /** The client learns of the loss only from the response to the release, which arrives after the job finishes. */
    @Test
    void whileHeld_closedByAnotherThread_stillReportsALoss() {
        run((world, client) -> {
            Job<?> call = JobKind.WHILE_HELD.start(world, client, "it", lock -> {
                world.cluster().slowDisk(ofMillis(100));
                world.spawn("a", () -> catchThrowable(lock::close));
                world.sleep(ofMillis(10));
                world.cluster().deleteAll();
            });
            world.sleep(ofSeconds(1));

            assertThatThrownBy(() -> call.result().getNow(null)).hasCauseInstanceOf(LockLostException.class);
        });
    }

    @Test
    void lead_whoseJobClosesTheLeadership_pausesASecond() {
        run((world, client) -> {
            Job<?> call = JobKind.LEAD.start(world, client, "it", leadership -> {
                events.add("led");
                leadership.close();
            });
            world.sleep(ofMillis(990));
            assertThat(events).containsExactly("led");
            world.sleep(ofMillis(100));
            assertThat(events).containsExactly("led", "led");

            call.thread().interrupt();
            world.sleep(ofMillis(1));

            assertThatThrownBy(() -> call.result().getNow(null)).hasCauseInstanceOf(CallCancelledException.class);
        });
    }

    @Test
    void lead_whoseJobClosesAfterALoss_standsAgainAtOnce() {
        run((world, client) -> {
            JobKind.LEAD.start(world, client, "it", leadership -> {
                events.add("led");
                try (leadership) {
                    awaitInterrupt(world);
                }
            });

            world.cluster().deleteAll();
            world.sleep(ofMillis(500));

            assertThat(events).filteredOn("led"::equals).hasSize(2);
        });
    }

    /** Starts a job, deletes its lock key so that the job stops, and returns the lost lock. */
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
