package dev.pinwheel.etcd.tests.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests a watch on an idle directory while writes to other keys overflow etcd's 1,000-event history. */
class QuietWatchTest {
    private static final int HISTORY = 1_000;
    private static final int MAX_LEAD = 900;

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.support.Transports#SELECTED")
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("real-time") // Unless the client shortens its polls, they take longer than the test waits.
    void quietWatch_followsHistory(String transport) throws InterruptedException { // W4
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdV2Client etcd = EtcdV2Client.builder()
                        .transport(transport)
                        .endpoints(cluster.endpoints())
                        .responseTimeout(Duration.ofSeconds(30))
                        .build();
                Watcher watcher = etcd.keys().watcher("/quiet", WatchOptions.recursive())) {
            long start = watcher.position().revision();
            // The writer speeds up as the JVM warms up, and such a burst may cause a gap, so limit its lead over the
            // watch. BusyStoreTest checks in virtual time that the watch keeps up with a steady writer.
            AtomicLong index = new AtomicLong(start);
            Runnable write = () -> {
                if (index.get() - watcher.position().revision() < MAX_LEAD) {
                    index.set(etcd.keys().set("/busy", "value").index());
                }
            };
            Future<?> writes = writer.scheduleWithFixedDelay(write, 0, 2, TimeUnit.MILLISECONDS);

            // The watch position lags by up to three polls, so this takes about 2,250 sequential writes.
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                assertThat(writes).isNotDone();
                assertThat(watcher.next(Duration.ZERO)).isEmpty();
                return watcher.position().revision() > start + HISTORY * 3 / 2;
            });
            long written = etcd.keys().set("/quiet/key", "value").index();

            assertThat(watcher.next()).isInstanceOf(WatchEvent.Change.class);
            assertThat(watcher.position().revision()).isEqualTo(written);
        } finally {
            writer.shutdownNow();
            assertThat(writer.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        }
    }
}
