package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests writes that are issued while an asynchronous watch from the current revision is still starting. The watch's
 * initial read hangs.
 */
class WatchStartTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    private EtcdClient client(Duration responseTimeout) {
        EtcdClient client = etcd.builder().responseTimeout(responseTimeout).build();
        client.kv().get("a"); // Warm up the client, because its first call has a longer timeout.
        etcd.then(_ -> ScriptedTransport.silence());
        return client;
    }

    private static CompletableFuture<Void> watch(EtcdClient client, WatchOptions options) {
        return client.async().kv().watch(KeyRange.all(), options, _ -> {});
    }

    @Test // V6
    void watchFromNow_startsBeforeTheNextWrite() throws InterruptedException {
        try (EtcdClient client = client(Duration.ofSeconds(1))) {
            var _ = watch(client, WatchOptions.fromNow());
            long written = client.kv().put("a", "1").position().revision();
            assertThat(next(etcd.transport().stream()).number()).isLessThanOrEqualTo(written);
        }
    }

    @Test // V6
    void writeThatWaits_endsAtItsDeadlineUnsent() {
        try (EtcdClient client = client(Duration.ofMinutes(1))) {
            var _ = watch(client, WatchOptions.fromNow());
            assertTakes(
                    50,
                    () -> assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(50))
                                    .kv()
                                    .put("a", "1"))
                            .isInstanceOfSatisfying(
                                    DeadlineExceededException.class,
                                    late -> assertThat(late.outcome()).isEqualTo(Outcome.NOT_APPLIED)));
            assertThat(client.kv().get("a")).as("reads do not wait").isEmpty();
        }
    }

    @Test // V6
    void cancelledWatch_letsWritesGoOn() {
        try (EtcdClient client = client(Duration.ofMinutes(1))) {
            CompletableFuture<Void> watch = watch(client, WatchOptions.fromNow());
            CompletableFuture<Put.Result> write = client.async().kv().put("a", "1");
            settle();
            assertThat(write).isNotDone();
            watch.cancel(true);
            assertTakes(0, () -> join(write, SOON));
        }
    }

    @Test // V6
    void closedClient_endsWritesThatWait() {
        CompletableFuture<Put.Result> write;
        try (EtcdClient client = client(Duration.ofMinutes(1))) {
            var _ = watch(client, WatchOptions.fromNow());
            write = client.async().kv().put("a", "1");
        }
        join(write.handle((_, _) -> true), SOON);
    }

    @Test // The write does not have to wait, because it will appear either in the snapshot or as a later event.
    void watchFromSnapshot_delaysNoWrite() {
        try (EtcdClient client = client(Duration.ofMinutes(1))) {
            var _ = watch(client, WatchOptions.fromSnapshot());
            assertTakes(0, () -> join(client.async().kv().put("a", "1"), SOON));
        }
    }
}
