package dev.pinwheel.etcd.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.testing.BlockedLog;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a blocked logger delays no loss, and that a slow one loses no line (E13.6). */
@Isolated("the tests block the log of all clients, which delays every close()")
@Tag("real-time")
class BlockedLoggerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    private final String endpoint = cluster.endpoints().get(0).toString();

    @Test
    void whileHeld_whenEtcdAndLoggerFail_stopsJobAndRunsOnLost() throws InterruptedException {
        CountDownLatch running = new CountDownLatch(1);
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        CompletableFuture<Void> told = new CompletableFuture<>();
        try (EtcdClient etcd = Timeouts.lengthen(EtcdClient.builder())
                        .endpoints(cluster.endpoints())
                        .transport("jdk")
                        .build();
                BlockedLog log = new BlockedLog()) {
            new Thread(new FutureTask<>(() -> etcd.locks()
                            .withTtl(Duration.ofSeconds(8))
                            .whileHeld("printer", lock -> {
                                lock.onLost(() -> told.complete(null));
                                running.countDown();
                                try {
                                    return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                                } catch (InterruptedException lost) {
                                    return stopped.complete(null);
                                }
                            })))
                    .start();
            assertThat(running.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            // This lease is lost first, so its warning blocks the logger before the lock is lost.
            var _ = etcd.leases().grant(Duration.ofSeconds(3));

            cluster.members().forEach(EmbeddedMember::kill);

            assertThat(CompletableFuture.allOf(stopped, told)).succeedsWithin(PATIENCE);
            log.awaitBlocked();
        }
    }

    @Test
    void close_whileLoggerIsBlocked_returns() {
        try (BlockedLog log = new BlockedLog()) {
            CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> {
                EtcdClient etcd = ShortProgram.v3(endpoint);
                Futures.log(new IllegalStateException("on purpose"));
                log.awaitBlocked();
                etcd.close();
            });

            assertThat(closed).succeedsWithin(PATIENCE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"return", "exit", "close v2", "close v3"})
    void shortProgram_withSlowLogger_printsItsLastWarning(String ending) throws IOException {
        Process program = ChildJvm.of(ShortProgram.class)
                .arguments(ending, endpoint)
                .command()
                .start();

        assertThat(new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("first warning", "last warning");
    }

    static final class ShortProgram {
        private static final Logger ROOT = Logger.getLogger("");

        private ShortProgram() {}

        public static void main(String[] args) throws Exception {
            ROOT.removeHandler(ROOT.getHandlers()[0]);
            ROOT.addHandler(new StreamHandler() {
                @Override
                public synchronized void publish(LogRecord line) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                    System.out.println(line.getThrown());
                }
            });
            AutoCloseable client = args[0].equals("close v2") ? v2(args[1]) : v3(args[1]);
            Futures.log(new IllegalStateException("first warning"));
            Futures.log(new IllegalStateException("last warning"));

            if (args[0].equals("exit")) {
                System.exit(0);
            } else if (args[0].startsWith("close")) {
                client.close();
                Runtime.getRuntime().halt(0); // Skips the shutdown hooks, so only close() can have flushed.
            }
        }

        private static EtcdV2Client v2(String endpoint) {
            return EtcdV2Client.builder()
                    .endpoints(endpoint)
                    .transport("apache")
                    .build();
        }

        static EtcdClient v3(String endpoint) {
            return EtcdClient.builder().endpoints(endpoint).transport("jdk").build();
        }
    }
}
