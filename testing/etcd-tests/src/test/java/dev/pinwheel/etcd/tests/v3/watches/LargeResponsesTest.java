package dev.pinwheel.etcd.tests.v3.watches;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks the CPU time and traffic that large watch responses cost an etcd member. The tests use etcd's own metrics, so
 * that they do not depend on machine load.
 */
@Tag("real-etcd")
@Tag("slow")
class LargeResponsesTest {
    private static final int DELETIONS = 40_000;
    private static final int CHANGES = 120;
    private static final int VALUE = 1_000_000;

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @Test // V2
    void manyDeletionsAtOnce_costLittleTime() throws IOException {
        EtcdClient client = SERVER.client();
        String name = "deleted/with/a/rather/long/name/so/that/the/response/is/large/";
        client.kv()
                .putAll(IntStream.range(0, DELETIONS)
                        .mapToObj(i -> Put.of(name + i, ""))
                        .toList());
        try (Watcher deleted = client.kv().watch(KeyRange.prefix("deleted/"));
                Watcher other = client.kv().watch(KeyRange.key("other"))) {
            double before = metric("process_cpu_seconds_total");
            client.withDeadline(Duration.ofMinutes(1)).kv().delete(Delete.prefix("deleted/"));
            client.kv().put("other", "");
            assertThat(other.next()).isInstanceOf(WatchEvent.Put.class);
            for (int i = 0; i < DELETIONS; i++) {
                assertThat(deleted.next()).isInstanceOf(WatchEvent.Delete.class);
            }
            assertThat(metric("process_cpu_seconds_total") - before)
                    .as("seconds that the member has worked")
                    .isLessThan(4);
        }
    }

    @Test // V2, W8
    void slowConsumer_receivesItsBacklogAtMostTwice() throws IOException {
        EtcdClient client = SERVER.client();
        long start = client.kv().put("large", "").header().revision();
        Put put = Put.of(Bytes.utf8("large"), Bytes.of(new byte[VALUE]));
        for (int i = 0; i < CHANGES; i++) {
            client.kv().put(put);
        }
        double before = metric("etcd_network_client_grpc_sent_bytes_total");
        try (Watcher slow = client.kv().watch(KeyRange.key("large"), WatchOptions.after(start))) {
            for (int i = 1; i <= CHANGES; i++) {
                assertThat(((WatchEvent.Put) slow.next()).entry().modRevision()).isEqualTo(start + i);
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos()); // Simulate slow event processing.
            }
        }
        assertThat(metric("etcd_network_client_grpc_sent_bytes_total") - before)
                .as("bytes that the member has sent")
                .isLessThan(2.1 * CHANGES * VALUE);
    }

    private static double metric(String name) throws IOException {
        URI metrics = SERVER.command().endpoints().get(0).resolve("/metrics");
        try (var content = metrics.toURL().openStream()) {
            return new String(content.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                    .sum();
        }
    }
}
