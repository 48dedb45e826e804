package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that has called System.exit has ended, so a closing client hands its lock over, but no other (L12.3). */
@Tag("slow")
class ExitingHoldersTest extends WithCluster {
    private static final int STATUS = 7;
    private static final int STATUS_AFTER_LOSS = 8;

    @Test
    void jobsCallExit_beforeOrDuringTheClose_onlyTheirLocksAreReleased() {
        ChildJvm.of(Application.class)
                .arguments(cluster.endpoints().get(0).toString())
                .start()
                .awaitExit(STATUS, Duration.ofSeconds(50));

        assertThat(entries("held/")).isEmpty();
        assertThat(entries("open/")).hasSize(1);
    }

    /** One job exits while it has another lock open. A second job exits once the shutdown hook waits for it. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws Exception {
            EtcdClient etcd = EtcdClient.builder()
                    .endpoints(args[0])
                    .deadline(Duration.ofSeconds(30))
                    .build();
            Thread hook = new Thread(etcd::close);
            Runtime.getRuntime().addShutdownHook(hook);
            CompletableFuture<Void> acquired = new CompletableFuture<>();
            new Thread(new FutureTask<>(
                            () -> etcd.locks().whileHeld("held/during", lock -> exitWhenAwaited(lock, acquired, hook))))
                    .start();
            acquired.join();

            etcd.locks().whileHeld("held/before", lock -> {
                lock.onLost(() -> Runtime.getRuntime().halt(STATUS_AFTER_LOSS));
                var _ = etcd.locks().acquire("open/lock");
                System.exit(STATUS);
                return true;
            });
        }

        private static boolean exitWhenAwaited(Lock lock, CompletableFuture<Void> acquired, Thread hook) {
            acquired.complete(null);
            while (lock.isHeld() || hook.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait(); // The close interrupts this job, so it cannot use a blocking wait.
            }
            System.exit(STATUS);
            return true;
        }
    }
}
