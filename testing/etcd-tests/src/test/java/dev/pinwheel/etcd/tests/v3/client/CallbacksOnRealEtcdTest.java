package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the threading of application callbacks, which are allowed to block and to call the client (E13). */
@Tag("real-etcd")
@Tag("more-etcd")
@SuppressWarnings("FutureReturnValueIgnored") // The tests check the callbacks' side effects, not the futures.
class CallbacksOnRealEtcdTest {
    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    private static EtcdClient.Builder builder() {
        return V3Clients.builder().endpoints(SERVER.command().endpoints());
    }

    @Test
    void blockedCallbacks_delayNobodyElse() {
        CountDownLatch end = new CountDownLatch(1);
        AtomicInteger blocked = new AtomicInteger();
        AtomicInteger events = new AtomicInteger();
        try (EtcdClient client = builder().build();
                EtcdClient other = builder().build();
                Mirror mirror = client.kv().mirror(KeyRange.prefix("slow"))) {
            Runnable blocking = () -> {
                blocked.incrementAndGet();
                awaitUninterrupted(end);
            };
            watch(client, "slow", blocking);
            watch(client, "quick", events::incrementAndGet);
            watch(other, "quick", events::incrementAndGet);
            mirror.onChange(entries -> {
                if (!entries.isEmpty()) {
                    blocking.run();
                }
            });
            runAfterPut(client, "slow", blocking);
            await().until(() -> blocked.get() == 3);

            assertThat(client.async().kv().put("quick", "1").thenApply(_ -> "done"))
                    .succeedsWithin(Duration.ofSeconds(30));
            await().until(() -> events.get() == 2);
            end.countDown();
        }
    }

    /**
     * Runs {@code stage} on a callback thread after a put. Retries if the put completes so quickly that the stage would
     * run on the calling thread.
     */
    private static void runAfterPut(EtcdClient client, String key, Runnable stage) {
        Thread caller = Thread.currentThread();
        AtomicBoolean wasTooLate = new AtomicBoolean();
        do {
            client.async().kv().put(key, "1").thenRun(() -> {
                if (Thread.currentThread() == caller) {
                    wasTooLate.set(true);
                } else {
                    stage.run();
                }
            });
        } while (wasTooLate.getAndSet(false));
    }

    /** Watches from an explicit position, because an asynchronous {@code fromNow()} watch could miss the next put. */
    private static void watch(EtcdClient client, String key, Runnable callback) {
        WatchOptions now = WatchOptions.from(client.kv().get(Get.key(key)).position());
        client.async().kv().watch(KeyRange.key(key), now, _ -> callback.run());
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Test
    void blockingCalls_needNoThreadForCallbacks() {
        CountDownLatch refused = new CountDownLatch(1);
        try (EtcdClient client = builder().callbackExecutor(_ -> {}).build()) {
            URI endpoint = client.endpoints().get(0);
            Kv kv = client.kv();
            long lease = client.leases().grantOnce(Duration.ofMinutes(1));
            kv.put("a", "1");
            kv.transact(tx -> tx.put("a", tx.get("a").orElseThrow().value() + "2"));
            kv.exactlyOnce().put("b", "1");
            assertThat(kv.scan(Get.prefix("a"))).hasSize(1);
            client.leases().revoke(lease);
            client.leases().grant(Duration.ofMinutes(1)).close();
            try (Lock lock = client.locks().acquire("lock");
                    Mirror mirror = kv.mirror(KeyRange.prefix("a"));
                    Watcher watcher = kv.watch(KeyRange.prefix("a"), WatchOptions.fromSnapshot())) {
                mirror.await(kv.guardedBy(lock).put("a", "3").position());
                assertThat(watcher.next()).isNotNull();
                lock.onLost(refused::countDown);
            }
            assertThat(client.health(endpoint).isHealthy()).isTrue();
            assertThat(client.health().isWhole()).isTrue();
            assertThat(client.sync()).hasSize(1);
            assertThat(client.maintenance().status(endpoint).version()).isNotEmpty();
        }
    }

    @Test
    void callbacks_findTheClassesOfTheApplication() throws Exception {
        Map<String, ClassLoader> loaders = new ConcurrentHashMap<>();
        Thread test = Thread.currentThread();
        ClassLoader before = test.getContextClassLoader();
        try (URLClassLoader application = new URLClassLoader(new URL[0], before)) {
            test.setContextClassLoader(application);
            EtcdClient.Builder builder = builder().listener(new ClientListener() {
                @Override
                public void endpointsChanged(List<URI> endpoints) {
                    note("listener", loaders);
                }
            });
            try (EtcdClient client = builder.build()) {
                test.setContextClassLoader(before);
                Lock lock = client.locks().acquire("lock");
                try (Mirror mirror = client.kv().mirror(KeyRange.key("a"))) {
                    mirror.onChange(_ -> {
                        if (Thread.currentThread() != test) {
                            note("mirror", loaders);
                        }
                    });
                    lock.onLost(() -> note("lock", loaders));
                    watch(client, "a", () -> note("watch", loaders));
                    client.setEndpoints(client.endpoints().get(0).toString().replace("127.0.0.1", "localhost"));
                    client.kv()
                            .delete(client.kv()
                                    .get(Get.prefix("lock/"))
                                    .first()
                                    .orElseThrow()
                                    .key());
                    runAfterPut(client, "a", () -> note("future", loaders));
                    await().until(() -> loaders.size() == 5);
                }
                assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class);
                assertThat(loaders.values()).containsOnly(application);
            }
        } finally {
            test.setContextClassLoader(before);
        }
    }

    private static void note(String callback, Map<String, ClassLoader> loaders) {
        loaders.put(callback, Thread.currentThread().getContextClassLoader());
    }

    @Test
    void closeInACallback_completesFuturesThere_andLeavesNoThread() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        EtcdClient client = builder().build();
        try (Lock held = SERVER.client().locks().acquire("held")) {
            CompletableFuture<Thread> last =
                    client.async().locks().acquire("held").handle((_, _) -> Thread.currentThread());
            CompletableFuture<Void> closing = new CompletableFuture<>();
            watch(client, "end", () -> {
                threads.add(Thread.currentThread());
                client.close();
                closing.complete(null);
            });
            await().until(() -> {
                SERVER.client().kv().put("end", "now");
                return closing.isDone();
            });
            assertThat(held.isHeld()).isTrue();
            assertThat(last).succeedsWithin(Duration.ofSeconds(30));
            threads.add(last.join());
        }
        assertThat(threads).allSatisfy(thread -> assertThat(thread.getName()).startsWith("etcd-callback"));
        await().until(() -> threads.stream().noneMatch(Thread::isAlive));
    }
}
