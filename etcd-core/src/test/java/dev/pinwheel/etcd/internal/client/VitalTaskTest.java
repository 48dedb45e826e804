package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pinwheel.etcd.internal.runtime.VitalTask;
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
}
