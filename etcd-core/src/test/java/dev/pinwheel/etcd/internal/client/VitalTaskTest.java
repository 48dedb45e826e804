package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.runtime.VitalTask;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests when a {@link VitalTask} is retried. */
class VitalTaskTest {
    @Test
    void stackOverflow_inAnIsolatedPart_isNotTakenForAFullHeap() {
        Runnable recursive = () -> {
            throw new StackOverflowError("of the test");
        };

        assertThatCode(() -> VitalTask.isolate(recursive)).doesNotThrowAnyException();
    }

    @Test
    void postponedTask_whenTheTimerCloses_getsOneLastTry() {
        AtomicInteger tries = new AtomicInteger();
        Runnable failing = () -> {
            tries.incrementAndGet();
            throw new OutOfMemoryError("of the test");
        };
        try (Timer timer = new Timer(runtime())) {
            new VitalTask(timer, failing).run();
        }
        pass(Duration.ofSeconds(1));

        assertThat(tries).hasValue(2);
    }
}
