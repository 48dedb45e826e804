package dev.pinwheel.etcd.tests.threads;

import dev.pinwheel.etcd.testing.ChildJvm;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link PinnedCallers} in a child JVM, because the number of carrier threads can only be set at startup. */
@EnabledForJreRange(min = JRE.JAVA_21, max = JRE.JAVA_23)
class PinnedCallersTest {
    @ParameterizedTest
    @ValueSource(strings = {"jdk", "apache", "okhttp", "jetty"})
    void pinnedCall_neverWaitsForAnotherVirtualThread(String transport) {
        ChildJvm.of(PinnedCallers.class)
                .options("-Djdk.virtualThreadScheduler.parallelism=1", "-Djdk.virtualThreadScheduler.maxPoolSize=1")
                .arguments(transport)
                .run();
    }
}
