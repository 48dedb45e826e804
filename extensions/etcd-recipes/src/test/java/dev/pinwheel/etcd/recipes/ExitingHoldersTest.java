package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thread that has called System.exit no longer uses its locks, so a closing client hands them over (L12.3). */
@Tag("slow")
class ExitingHoldersTest extends WithCluster {
    private static final int STATUS = 7;
    private static final int STATUS_AFTER_LOSS = 8;

    @Test
    void holdersCallExit_beforeOrDuringTheClose_locksAreReleased() {
        ChildJvm.of(Application.class)
                .arguments(cluster.endpoints().get(0).toString())
                .start()
                .awaitExit(STATUS, Duration.ofSeconds(50));

        assertThat(entries("held/")).isEmpty();
    }

    /** The main thread exits with an open lock. Another holder exits once the shutdown hook waits for it. */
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
            new Thread(new FutureTask<>(() -> exitWhenAwaited(etcd, acquired, hook))).start();
            acquired.join();

            Lock lock = etcd.locks().acquire("held/before");
            lock.onLost(() -> Runtime.getRuntime().halt(STATUS_AFTER_LOSS));
            System.exit(STATUS);
        }

        private static boolean exitWhenAwaited(EtcdClient etcd, CompletableFuture<Void> acquired, Thread hook) {
            Lock lock = etcd.locks().acquire("held/during");
            acquired.complete(null);
            await().until(() -> !lock.isHeld() && hook.getState() != Thread.State.RUNNABLE);
            System.exit(STATUS);
            return true;
        }
    }
}
