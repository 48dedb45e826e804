package dev.pinwheel.etcd.internal.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Schedules and cancels tasks concurrently from real threads to expose races in the timer. */
class TimerRaceTest {

    @Test
    void tasksOfManyThreads_allRun() throws InterruptedException {
        CountDownLatch left = new CountDownLatch(16_000);
        try (Timer real = new Timer(new SystemRuntime())) {
            for (int i = 0; i < 8; i++) {
                Thread one = new Thread(() -> {
                    for (int k = 0; k < 2_000; k++) {
                        real.after(Duration.ofNanos(k * 7_919L), left::countDown);
                        real.after(Duration.ofHours(1), () -> {}).cancel();
                    }
                });
                one.start();
            }

            assertThat(left.await(60, SECONDS)).isTrue();
        }
    }
}
