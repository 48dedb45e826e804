package dev.pinwheel.etcd.benchmarks.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CallLoopTest {
    /** Fails every tenth call. */
    private static final CallLoop.Call SOME_FAIL = new CallLoop.Call() {
        @Override
        public void make(int caller, int number) throws IOException {
            if (number % 10 == 0) {
                throw new IOException("refused");
            }
        }

        @Override
        public CompletableFuture<?> start(int number) {
            return number % 10 == 0
                    ? CompletableFuture.failedFuture(new IOException("refused"))
                    : CompletableFuture.completedFuture("done");
        }
    };

    @ParameterizedTest
    @EnumSource(names = {"SYNC", "ASYNC"})
    void openLoop_makesAllCallsOfItsRate_howeverLateItIs(Mode mode) throws InterruptedException {
        Results results = new CallLoop(mode, SOME_FAIL, Duration.ofMillis(100), Duration.ZERO).run(1, 1_000);

        assertThat(results.latencies().count()).isEqualTo(90);
        assertThat(results.failureCount()).isEqualTo(10);
    }
}
