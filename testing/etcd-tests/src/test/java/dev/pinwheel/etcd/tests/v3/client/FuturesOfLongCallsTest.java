package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.AsyncEtcdClient;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the asynchronous versions of {@code putAll}, {@code mirror} and {@code tryAcquire}. */
class FuturesOfLongCallsTest {
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();
    private final AsyncEtcdClient async = etcd.async();

    /** The {@code stepwise} client's pending callbacks. They run only when a test calls {@link #runStages}. */
    private final Queue<Runnable> stages = new ConcurrentLinkedQueue<>();

    private final EtcdClient stepwise = V3Clients.builder()
            .endpoints(cluster.endpoints())
            .callbackExecutor(stages::add)
            .build();

    @AfterEach
    void close() {
        stepwise.close();
        etcd.close();
        cluster.close();
    }

    private static List<Put> puts(int count) {
        return new ArrayList<>(
                IntStream.range(0, count).mapToObj(i -> Put.of("old/" + i, "1")).toList());
    }

    private long count(String prefix) {
        return etcd.kv().get(Get.prefix(prefix).countOnly()).count();
    }

    private void runStages() {
        Stream.generate(stages::poll).takeWhile(stage -> stage != null).forEach(Runnable::run);
    }

    /** Simulates an importer that skips its work if another importer holds the lock. */
    @Test
    void importer_writesOnlyIfItGetsTheLock() {
        Lock lock = async.locks().tryAcquire("import", Duration.ZERO).join().orElseThrow();
        assertThat(async.locks().tryAcquire("import", Duration.ofMillis(50)).join())
                .isEmpty();
        List<Put> buffer = puts(300);
        CompletableFuture<Void> written = async.kv().guardedBy(lock).putAll(buffer);
        buffer.clear();
        written.thenCompose(_ -> async.close(lock)).join();

        assertThat(count("old/")).isEqualTo(300);
        assertThatThrownBy(() -> async.kv().guardedBy(lock).putAll(puts(1)).join())
                .hasCauseInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> async.locks()
                        .tryAcquire("import", Duration.ofSeconds(-1))
                        .join())
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Simulates a migration that feeds a blocking scan into {@code putAll}, and then mirrors the copied keys. */
    @Test
    @SuppressWarnings("StreamToIterable") // putAll iterates only once, and the test needs the stream to stay lazy.
    void migration_copiesAScanAndMirrorsIt() {
        etcd.kv().putAll(puts(600));
        Stream<Put> copies =
                etcd.kv().scan(Get.prefix("old/")).stream().map(old -> Put.of("new/" + old.key(), old.value()));

        try (Mirror mirror = async.kv()
                .exactlyOnce()
                .putAll(copies::iterator)
                .thenCompose(_ -> async.kv().mirror(KeyRange.prefix("new/")))
                .join()) {
            assertThat(mirror.entries()).hasSize(600);
        }
    }

    @Test
    void cancelledPutAll_sendsNoFurtherBatch() {
        CompletableFuture<Void> written = stepwise.async().kv().putAll(puts(300));
        await().until(() -> !stages.isEmpty());
        written.thenRun(() -> {}).cancel(true);
        runStages();

        assertThat(written).isCompletedExceptionally();
        assertThat(count("old/")).isEqualTo(127);
    }

    @Test
    void clientClosedBetweenBatches_isUnknown() {
        CompletableFuture<Void> written = stepwise.async().kv().putAll(puts(300));
        await().until(() -> !stages.isEmpty());
        stepwise.close();
        runStages();

        assertThat(written.handle((_, failure) -> failure).join())
                .isInstanceOfSatisfying(
                        EtcdException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN))
                .hasMessageContaining("the first 127 puts were written");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelledMirror_isClosed(boolean isDerived) {
        CompletableFuture<Mirror> mirror = stepwise.async().kv().mirror(KeyRange.all());
        await().until(() -> stepwise.clientStats().watches() == 1 && !stages.isEmpty());
        (isDerived ? mirror.thenApply(Optional::of) : mirror).cancel(true);
        runStages();

        await().until(() -> stepwise.clientStats().watches() == 0);
    }
}
