package dev.pinwheel.etcd.tests.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests simulated threads and virtual time. */
class SchedulerTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void threads_runInTheOrderOfTheSeed() {
        Function<Long, List<Integer>> order = seed -> {
            List<Integer> ran = new ArrayList<>();
            World.run(WorldOptions.of(seed), world -> {
                IntStream.range(0, 8).forEach(number -> world.spawn("a", () -> ran.add(number)));
                world.sleep(HOUR);
            });
            return ran;
        };

        assertThat(order.apply(1L)).hasSize(8).isEqualTo(order.apply(1L)).isNotEqualTo(order.apply(2L));
    }

    @Test
    void interrupt_endsAWaitAfterThePause() {
        World.run(WorldOptions.of(1), world -> {
            Job<Boolean> job = world.spawn("a", () -> {
                world.sleep(HOUR);
                return Thread.interrupted();
            });
            world.sleep(Duration.ofSeconds(1));
            assertThat(world.remainingResources("a").timers()).containsExactly("application-a-1");

            world.pause("a", Duration.ofSeconds(5));
            job.thread().interrupt();
            world.await(job.result(), HOUR);

            assertThat(job.result()).isCompletedWithValue(true);
            assertThat(world.now().toSeconds()).isEqualTo(6);
            assertThat(world.remainingResources().isEmpty()).isTrue();
        });
    }

    @Test
    void scenarioThatHangs_failsAndLeavesNoThread() {
        List<Thread> threads = new ArrayList<>();

        assertThatThrownBy(() -> World.run(WorldOptions.of(5), world -> {
                    threads.add(Thread.currentThread());
                    threads.add(world.spawn("a", () -> world.await(new CompletableFuture<>(), Duration.ofDays(1)))
                            .thread());
                    world.sleep(Duration.ofDays(1));
                }))
                .hasMessageContainingAll("scenario does not end", "seed=5", "leads in term 2");
        assertThat(threads).hasSize(2).noneMatch(Thread::isAlive);
    }

    @Test
    void threadOutsideTheSimulation_failsTheRun() {
        assertThatThrownBy(() -> World.run(
                        WorldOptions.of(1),
                        world -> CompletableFuture.runAsync(() -> world.after(HOUR, () -> {}))
                                .join()))
                .hasMessageContaining("is not simulated");
    }
}
