package dev.pinwheel.etcd.internal.callback;

import static dev.pinwheel.etcd.internal.client.CallbackSubscriber.subscribe;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that futures complete even if callbacks block, and that the thread count stays bounded (E13). These tests use
 * real threads, because the client inspects what its threads are blocked on.
 */
class BlockedCallbacksTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final ScriptedEtcd etcd = ScriptedEtcd.inRealTime();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final ThreadPoolExecutor single =
            new ThreadPoolExecutor(1, 1, 0, SECONDS, new LinkedBlockingQueue<>(), task -> new Thread(task, "mine"));

    @AfterEach
    void stop() {
        release.complete(true);
        single.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"true, join, 300", "true, other, 300", "false, join, 10", "false, other, 2"})
    @Tag("slow")
    void stagesThatWaitForAFuture_allEnd(boolean hasOwnThreads, String wait, int count) {
        EtcdClient.Builder builder = etcd.builder().maxConcurrentCalls(1);
        try (EtcdClient client = (hasOwnThreads ? builder : builder.callbackExecutor(single)).build()) {
            CompletableFuture<?> all = runStages(client, count, () -> {
                CompletableFuture<?> inner = client.async().kv().get("a");
                (wait.equals("join") ? inner : CompletableFuture.allOf(inner)).join();
            });

            assertThat(all).succeedsWithin(SOON);
            assertThat(threads).filteredOn(Thread::isAlive).hasSizeLessThanOrEqualTo(128);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void stagesThatWaitForComposedCalls_allEnd(boolean isJoined) {
        try (EtcdClient client = etcd.builder().maxConcurrentCalls(1).build()) {
            CompletableFuture<?> all = runStages(client, 200, () -> {
                release.join();
                CompletableFuture<?> inner = client.async()
                        .kv()
                        .get("a")
                        .thenCompose(_ -> client.async().kv().get("a"));
                (isJoined ? inner : CompletableFuture.allOf(inner)).join();
            });
            await().atMost(SOON).until(() -> threads.size() == 128);
            release.complete(true);

            assertThat(all).succeedsWithin(SOON);
        }
    }

    @Test
    @Tag("slow")
    void awaitedStagesThatWaitForAFuture_allEnd() {
        try (EtcdClient client = etcd.builder().maxConcurrentCalls(1).build()) {
            List<CompletableFuture<Void>> stages = startStages(client, 700, () -> {
                release.join();
                client.async().kv().get("a").join();
            });
            stages.forEach(
                    stage -> assertThatThrownBy(() -> stage.get(0, SECONDS)).isInstanceOf(TimeoutException.class));
            await().atMost(SOON).until(() -> threads.size() >= 192);
            release.complete(true);

            assertThat(allOf(stages)).succeedsWithin(SOON);
        }
    }

    @Test
    void stagesThatWaitForASubscriber_allEnd() {
        try (EtcdClient client = etcd.builder().maxConcurrentCalls(1).build()) {
            client.kv().put("a", "1");
            CompletableFuture<?> all = runStages(client, 100, () -> {
                release.join();
                subscribe(client.async().kv().scan(Get.prefix("a")), () -> {}).join();
            });
            await().atMost(SOON).until(() -> threads.size() >= 64);
            release.complete(true);

            assertThat(all).succeedsWithin(SOON);
        }
    }

    @Test
    void stagesThatWaitForAWatch_allEnd() {
        try (EtcdClient client = etcd.builder().maxConcurrentCalls(1).build()) {
            CompletableFuture<?> all = runStages(client, 100, () -> {
                release.join();
                CompletableFuture<Boolean> snapshot = new CompletableFuture<>();
                var _ = client.async()
                        .kv()
                        .watch(KeyRange.key("a"), WatchOptions.fromSnapshot(), _ -> snapshot.complete(true));
                snapshot.join();
            });
            await().atMost(SOON).until(() -> threads.size() >= 64);
            release.complete(true);

            assertThat(all).succeedsWithin(SOON);
        }
    }

    @Test
    void subscribersThatWaitForAFuture_allEnd() {
        try (EtcdClient client = etcd.client()) {
            client.kv().put("a", "1");
            Runnable action = () -> {
                threads.add(Thread.currentThread());
                release.join();
                client.async().kv().get("a").join();
            };
            List<CompletableFuture<String>> ends = Stream.generate(
                            () -> subscribe(client.async().kv().scan(Get.prefix("a")), action))
                    .limit(200)
                    .toList();
            await().atMost(SOON).until(() -> threads.size() == 64);
            release.complete(true);

            assertThat(allOf(ends)).succeedsWithin(SOON);
        }
    }

    @Test
    @Tag("slow")
    void stagesThatBlockEveryThread_deadlineStillFires() {
        try (EtcdClient client = etcd.builder().maxConcurrentCalls(1).build()) {
            CompletableFuture<?> all = runStages(client, 400, release::join);
            await().atMost(SOON).until(() -> etcd.transport().sent().size() == 401);

            assertDeadlineFires(client);
            assertThat(late(client).exceptionallyCompose(_ -> late(client)))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withCauseInstanceOf(DeadlineExceededException.class);

            assertThat(threads).filteredOn(Thread::isAlive).hasSizeLessThanOrEqualTo(128);
            release.complete(true);
            assertThat(all).succeedsWithin(SOON);
        }
        await().atMost(SOON).until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    private CompletableFuture<?> runStages(EtcdClient client, int count, Runnable stage) {
        return allOf(startStages(client, count, stage));
    }

    /**
     * A hung call occupies the client's only call slot while the stages are attached. This prevents the futures from
     * completing early and running their stages on the test thread.
     */
    private List<CompletableFuture<Void>> startStages(EtcdClient client, int count, Runnable stage) {
        etcd.then(_ -> ScriptedTransport.silence());
        CompletableFuture<?> first = client.async().kv().get("a");
        Runnable counted = () -> {
            threads.add(Thread.currentThread());
            stage.run();
        };
        List<CompletableFuture<Void>> stages = Stream.generate(
                        () -> client.async().kv().get("a").thenRun(counted))
                .limit(count)
                .toList();
        first.cancel(false);
        return stages;
    }

    private static CompletableFuture<?> allOf(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Put.Result> late(EtcdClient client) {
        etcd.transport().onAny(_ -> ScriptedTransport.silence());
        return client.withDeadline(ScriptedClients.SHORT).async().kv().put("a", "1");
    }

    private void assertDeadlineFires(EtcdClient client) {
        assertThat(late(client))
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(DeadlineExceededException.class);
    }
}
