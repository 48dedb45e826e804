package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the JVM doesn't deadlock when jobs call System.exit and a shutdown hook waits for those jobs. */
@Tag("slow")
class ExitingJobsTest extends WithCluster {
    private static final int STATUS = 7;

    @Test
    void jobsCallExit_processEnds_afterASlowJobHasFinished() {
        ChildJvm.of(Application.class)
                .arguments(cluster.endpoints().get(0).toString())
                .start()
                .awaitExit(STATUS, Duration.ofSeconds(50));

        assertThat(entries("saved")).hasSize(1);
        assertThat(entries("jobs/")).isEmpty();
    }

    /** Runs every kind of job in one JVM, because any of them could block the shutdown hook. */
    static final class Application {
        private static final Duration TIMEOUT = Duration.ofSeconds(30);

        /** Opens once all six jobs have started and the shutdown hook is installed. */
        private final CountDownLatch ready = new CountDownLatch(7);

        private final EtcdClient etcd;

        private Application(String endpoint) {
            etcd = EtcdClient.builder()
                    .endpoints(endpoint)
                    .deadline(TIMEOUT)
                    .responseTimeout(TIMEOUT)
                    .livenessProbeAfter(Duration.ZERO)
                    .build();
        }

        public static void main(String[] args) {
            new Application(args[0]).run();
        }

        private void run() {
            Worker worker = Recipes.of(etcd).shards("jobs/shards", 3, shard -> {
                switch (shard.number()) {
                    case 0 -> exit();
                    case 1 -> etcd.locks().whileHeld("jobs/nested", _ -> exit());
                    default -> etcd.locks().whileHeld("jobs/slow", _ -> saveSlowly(shard));
                }
            });
            List<Thread> callers = List.of(
                    threadFor(() -> etcd.locks().whileHeld("jobs/lock", _ -> exit())),
                    new Thread(() -> etcd.elections().lead("jobs/leader", "me", _ -> exit())));
            callers.forEach(Thread::start);
            Thread stoppedByClose = new Thread(() -> etcd.elections().lead("jobs/other", "me", _ -> exit()));
            stoppedByClose.start();
            Runtime.getRuntime().addShutdownHook(threadFor(() -> {
                worker.close();
                for (Thread caller : callers) {
                    caller.interrupt();
                    caller.join();
                }
                etcd.close();
                stoppedByClose.join();
                return true;
            }));
            ready.countDown();
        }

        private boolean exit() throws InterruptedException {
            ready.countDown();
            ready.await();
            System.exit(STATUS);
            return true;
        }

        private boolean saveSlowly(Shard shard) throws InterruptedException {
            ready.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException stop) {
                // Stay busy long enough for the client to check twice whether this job is stuck in System.exit.
                Thread.sleep(2500);
                etcd.kv().guardedBy(shard).put("saved", "");
            }
            return true;
        }

        private static Thread threadFor(Callable<Boolean> work) {
            return new Thread(new FutureTask<>(work));
        }
    }
}
