package dev.pinwheel.etcd.internal.observe;

import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.collectGarbage;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests the detection of resources that the application forgot to close. */
class UnclosedResourcesTest {
    private final List<String> reports = new CopyOnWriteArrayList<>();

    @Test
    void unreachableResource_isClosedAndReported() {
        try (Timer timer = new Timer(runtime())) {
            UnclosedResources unclosed = new UnclosedResources(
                    timer,
                    Runnable::run,
                    new ClientEvents(List.of(new Listener()), Runnable::run, List::of, new SystemRuntime()));
            Object kept = new Object();
            try {
                unclosed.track(kept, "the kept one", () -> reports.add("closed the kept one"));
                unclosed.track(new Object(), "the closed one", () -> reports.add("closed the closed one"))
                        .closed();
                unclosed.report(new Object(), "the discarded one", () -> false, new Throwable());
                unclosed.track(new Object(), "the lost one", () -> reports.add("closed the lost one"));
                collectGarbage();
                await().until(() -> reports.size() == 2);
                assertThat(elapsed()).hasMillis(2_000);
            } finally {
                Reference.reachabilityFence(kept);
            }
        }
        assertThat(reports)
                .containsExactly("the lost one: unreachableResource_isClosedAndReported", "closed the lost one");
    }

    @Test // V2.10
    void manyUnreachableResources_letOtherTasksOfTheTimerRun() {
        try (Timer timer = new Timer(runtime())) {
            UnclosedResources unclosed = new UnclosedResources(
                    timer, Runnable::run, new ClientEvents(List.of(), Runnable::run, List::of, new SystemRuntime()));
            for (int i = 0; i < 3; i++) {
                unclosed.track(new Object(), "a lost one", () -> reports.add("closed"));
            }
            timer.after(Duration.ofSeconds(2), () -> reports.add("renewed"));
            collectGarbage();
            await().until(() -> reports.size() == 4);
            assertThat(elapsed()).hasMillis(2_000);
        }
        assertThat(reports).containsExactly("closed", "renewed", "closed", "closed");
    }

    private final class Listener implements ClientListener {
        @Override
        public void notClosed(String what, Throwable openedHere) {
            reports.add(what + ": " + openedHere.getStackTrace()[1].getMethodName());
        }
    }
}
