package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
class ChildJvmTest {
    @Test
    void failingChild_failsWithItsOutput() {
        assertThatThrownBy(ChildJvm.of("NoSuchProgram")::run).hasMessageContainingAll("exit status", "NoSuchProgram");
    }

    @Test
    void hangingChild_isDestroyed_andFailsWithItsOutput() {
        try (ChildProcess child = ChildJvm.of(ChildJvmTest.class).start()) {
            child.awaitFirstLine("stuck");

            assertThatThrownBy(() -> child.awaitExit(Duration.ZERO)).hasMessageContainingAll("still running", "stuck");
            assertThat(child.process().isAlive()).isFalse();
        }
    }

    public static void main(String... none) throws InterruptedException {
        System.out.println("stuck");
        Thread.sleep(Long.MAX_VALUE);
    }
}
