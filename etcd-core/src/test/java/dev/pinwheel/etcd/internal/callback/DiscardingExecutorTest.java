package dev.pinwheel.etcd.internal.callback;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ClientLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardOldestPolicy;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the client runs a callback on its own threads if, and only if, the application's pool discarded it (E13).
 * The pools in these tests never start a thread.
 */
class DiscardingExecutorTest {
    private final List<String> ran = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"false, b c", "true, a b"})
    void fullPool_onlyDiscardedCallbacksRun_withOneWarning(boolean dropsOldest, String discarded) {
        ThreadPoolExecutor pool = pool(dropsOldest ? new DiscardOldestPolicy() : new DiscardPolicy());
        try (ClientLog log = new ClientLog();
                Callbacks callbacks = new Callbacks(Optional.of(pool), runtime())) {
            submitThree(callbacks);
            pass(Duration.ofSeconds(2));

            assertThat(String.join(" ", ran)).isEqualTo(discarded);
            assertThat(log.lines()).singleElement().asString().contains("WARNING", "discarded");
        }
    }

    @Test
    void customRejectionHandler_keepsItsCallbacks() {
        List<Runnable> postponed = new ArrayList<>();
        ThreadPoolExecutor pool = pool((task, _) -> postponed.add(task));
        try (Callbacks callbacks = new Callbacks(Optional.of(pool), runtime())) {
            submitThree(callbacks);
            pool.getQueue().remove().run();
            pass(Duration.ofSeconds(3));

            assertThat(ran).containsExactly("a");
            assertThat(postponed).hasSize(2);
        }
    }

    @Test
    void poolThatWrapsTasks_keepsCallbacksUntilItsQueueIsEmpty() {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(1, 1, 0, SECONDS, new ArrayBlockingQueue<>(1), _ -> null, new DiscardPolicy()) {
                    @Override
                    public void execute(Runnable task) {
                        super.execute(newTaskFor(task, true));
                    }
                };
        try (Callbacks callbacks = new Callbacks(Optional.of(pool), runtime())) {
            submitThree(callbacks);
            pass(Duration.ofSeconds(2));
            assertThat(ran).isEmpty();

            pool.getQueue().remove().run();
            pass(Duration.ofSeconds(1));
            assertThat(ran).containsExactly("a", "b", "c");
        }
    }

    private void submitThree(Callbacks callbacks) {
        List.of("a", "b", "c").forEach(name -> callbacks.execute(() -> ran.add(name)));
    }

    private static ThreadPoolExecutor pool(RejectedExecutionHandler handler) {
        return new ThreadPoolExecutor(1, 1, 0, SECONDS, new ArrayBlockingQueue<>(1), _ -> null, handler);
    }
}
