package dev.pinwheel.etcd.embedded.wire.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimersTest {
    @Test
    void dueTasks_runInTheOrderOfTheirTimes() {
        Timers timers = new Timers();
        List<String> ran = new ArrayList<>();
        long secondAgo = timers.now() - Duration.ofSeconds(1).toNanos();
        timers.add(secondAgo, Duration.ofDays(1), () -> ran.add("not due"));
        timers.add(secondAgo, Duration.ofMillis(20), () -> ran.add("second"));
        timers.add(secondAgo, Duration.ofMillis(10), () -> ran.add("first"));

        timers.runDue();

        assertThat(ran).containsExactly("first", "second");
    }
}
