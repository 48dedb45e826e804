package dev.pinwheel.etcd.internal.runtime;

import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.collectGarbage;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.otherThreads;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TimerTest {
    private static final Duration LATER = Duration.ofHours(1);

    private final List<String> ran = new ArrayList<>();
    private final Timer timer = new Timer(runtime());

    @AfterEach
    void close() {
        timer.close();
    }

    private Timer.Task after(Duration delay, String name) {
        return timer.after(delay, () -> ran.add(name + " at " + elapsed().toMillis()));
    }

    @Test
    void earlierTaskAddedLater_runsFirst() {
        after(LATER, "never seen");
        settle();
        after(Duration.ofMillis(20), "first");

        pass(Duration.ofSeconds(1));
        assertThat(ran).containsExactly("first at 20");
    }

    @Test
    void tasksDueAtTheSameTime_runInOrder() {
        List<String> asked = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            asked.add("task " + i + " at 0");
            after(Duration.ZERO, "task " + i);
        }

        await().until(() -> ran.size() == asked.size());
        assertThat(ran).containsExactlyElementsOf(asked);
    }

    @Test
    void nearAndDistantTasks_runOnTimeAndInOrder() {
        after(Duration.ofSeconds(3), "last");
        Timer.Task timeout = after(Duration.ofMillis(500), "cancelled");
        timer.after(Duration.ofMillis(1), timeout::cancel);
        after(Duration.ofSeconds(1), "distant");
        pass(Duration.ofMillis(950));
        after(Duration.ofMillis(50), "near");

        pass(Duration.ofSeconds(3));
        assertThat(ran).containsExactly("distant at 1000", "near at 1000", "last at 3000");
    }

    @Test
    void unsortedDistantTask_runsBeforeALaterOneThatIsDueAtTheSameTime() {
        after(Duration.ofSeconds(1), "first");
        pass(Duration.ofMillis(950));
        after(Duration.ofMillis(50), "second");

        pass(Duration.ofSeconds(1));
        assertThat(ran).containsExactly("first at 1000", "second at 1000");
    }

    @Test
    void cancelledTask_neverRuns() {
        after(Duration.ofMillis(20), "cancelled").cancel();
        after(Duration.ofMillis(40), "kept");

        pass(Duration.ofSeconds(1));
        assertThat(ran).containsExactly("kept at 40");
    }

    @Test
    void cancelledTasks_doNotPileUpWhileTheThreadSleeps() {
        after(LATER, "first");
        settle();
        WeakReference<Timer.Task> oldest = new WeakReference<>(after(LATER, "cancelled"));
        requireNonNull(oldest.get()).cancel();
        for (int i = 0; i < 10_000; i++) {
            after(LATER, "cancelled").cancel();
        }

        settle();
        collectGarbage();
        assertThat(oldest.refersTo(null)).isTrue();
    }

    @Test
    void tasksCancelledAfterTheThreadHasSeenThem_doNotPileUp() {
        WeakReference<Timer.Task> oldest = new WeakReference<>(cancelAfterAWakeUp());
        for (int i = 0; i < 2_500; i++) {
            cancelAfterAWakeUp();
        }

        collectGarbage();
        assertThat(oldest.refersTo(null)).isTrue();
    }

    private Timer.Task cancelAfterAWakeUp() {
        Timer.Task timeout = after(LATER, "cancelled");
        timer.after(Duration.ZERO, timeout::cancel);
        settle();
        return timeout;
    }

    @Test
    void failingTask_doesNotStopTheOthers() {
        timer.after(Duration.ZERO, () -> {
            Thread.currentThread().interrupt();
            throw new AssertionError("on purpose");
        });
        after(Duration.ofMillis(20), "next");

        pass(Duration.ofSeconds(1));
        assertThat(ran).containsExactly("next at 20");
    }

    @Test // F12
    void close_endsTheThreadAndItsTasks() {
        after(LATER, "never");
        settle();
        timer.close();
        timer.close();
        after(Duration.ZERO, "too late");

        assertThat(otherThreads()).isEmpty();
        assertThat(ran).isEmpty();
    }
}
