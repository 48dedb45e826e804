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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests a watch on an idle directory while writes to other keys overflow etcd's 1,000-event history. */
class QuietWatchTest {
    private static final int HISTORY = 1_000;

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.support.Transports#SELECTED")
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("real-time") // The client must measure the write rate before the event history overflows.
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
            // Write at most 500 times per second. The client takes a second to measure the write rate, and the event
            // history must not overflow before then.
            Future<?> writes =
                    writer.scheduleWithFixedDelay(() -> etcd.keys().set("/busy", "value"), 0, 2, TimeUnit.MILLISECONDS);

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
