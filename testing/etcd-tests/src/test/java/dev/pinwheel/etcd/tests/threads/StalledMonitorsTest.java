package dev.pinwheel.etcd.tests.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A virtual thread without a carrier can keep others out of any monitor. This test has the same effect on all of the
 * client's monitors at once, by holding them, and expects every kind of holder to be warned anyway (L1.15).
 */
@Tag("slow")
class StalledMonitorsTest {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration HANG = Duration.ofSeconds(20);

    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private final CountDownLatch jobsRunning = new CountDownLatch(3);

    @Test
    void leasesRunOut_whileEveryMonitorIsTaken_everyHolderIsWarned() throws InterruptedException {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
                EtcdClient client =
                        V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            startJobs(client);
            Lock lock = client.locks().withTtl(TTL).acquire("lock");
            lock.onLost(() -> warned.add("lock"));
            Lease lease = client.leases().grant(TTL);
            lease.onLost(() -> warned.add("lease"));
            Session session = client.leases().openSession(TTL);
            session.onState(state -> warned.add("session " + state));
            Lock key = session.claim(Put.of("key", "me"));
            key.onLost(() -> warned.add("key"));
            await().until(() -> warned.equals(Set.of("session ALIVE")));

            whileMonitorsAreTaken(List.of(client, lock, lease, session, key), "ManagedSession", () -> {
                await().atMost(HANG)
                        .untilAsserted(() -> assertThat(warned)
                                .contains("whileHeld", "lead", "shard", "lock", "lease", "session LOST", "key"));

                assertThat(CompletableFuture.supplyAsync(
                                () -> List.of(lock.isHeld(), key.isHeld(), lease.isAlive(), session.state())))
                        .succeedsWithin(HANG)
                        .isEqualTo(List.of(false, false, false, Session.State.LOST));
            });
        }
    }

    @Test
    void reentrantLock_whileEveryMonitorIsTaken_canBeChecked() {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
                EtcdClient client =
                        V3Clients.builder().endpoints(etcd.endpoints()).build();
                ExecutorService owner = Executors.newSingleThreadExecutor()) {
            EtcdReentrantLock lock = Recipes.of(client).reentrantLock("lock");
            assertThat(owner.submit(lock::lock)).succeedsWithin(HANG);

            whileMonitorsAreTaken(
                    List.of(client, lock),
                    "LocalQueues",
                    () -> assertThat(owner.submit(() -> lock.held().isHeld()))
                            .succeedsWithin(HANG)
                            .isEqualTo(true));

            owner.execute(lock::unlock);
        }
    }

    private void startJobs(EtcdClient client) throws InterruptedException {
        var _ = client.async().call(etcd -> {
            etcd.elections().withTtl(TTL).lead("election", "me", _ -> workUntilInterrupted("lead"));
            return true;
        });
        var _ = client.async().call(etcd -> {
            try {
                return etcd.locks().withTtl(TTL).whileHeld("job", _ -> workUntilInterrupted("whileHeld"));
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        });
        var _ = Recipes.of(client).withTtl(TTL).shards("shards", 1, _ -> workUntilInterrupted("shard"));
        jobsRunning.await();
    }

    private boolean workUntilInterrupted(String job) throws InterruptedException {
        jobsRunning.countDown();
        try {
            new CountDownLatch(1).await();
            return true;
        } finally {
            warned.add(job);
        }
    }

    /** Uses one thread for each monitor, because a single thread could deadlock with the client's lock order. */
    private static void whileMonitorsAreTaken(List<Object> roots, String expected, Runnable action) {
        // The search fails if the client changes a collection at the same time.
        Set<Object> monitors = await().ignoreExceptions().until(() -> ownObjects(roots), all -> !all.isEmpty());
        assertThat(monitors.stream().map(object -> object.getClass().getSimpleName()))
                .contains("ManagedLease", "ThreadPool", "LogQueue", expected);
        CompletableFuture<Void> end = new CompletableFuture<>();
        try {
            List<Thread> holders = monitors.stream()
                    .map(monitor -> Thread.startVirtualThread(() -> hold(monitor, end)))
                    .toList();
            await().until(() -> holders.stream().allMatch(holder -> holder.getState() != Thread.State.RUNNABLE));
            action.run();
        } finally {
            end.complete(null);
        }
    }

    private static void hold(Object monitor, CompletableFuture<Void> end) {
        synchronized (monitor) {
            end.join();
        }
    }

    /** Returns the instances of our classes that the roots or the log refer to, directly or through collections. */
    private static Set<Object> ownObjects(List<Object> roots) throws IllegalAccessException {
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Object> next = new ArrayDeque<>(roots);
        next.addAll(fieldValues(BackgroundLog.class, BackgroundLog.class, true));
        while (!next.isEmpty()) {
            Object object = next.remove();
            if (isOwn(object.getClass()) && found.add(object)) {
                next.addAll(fieldValues(object.getClass(), object, false));
            } else if (object instanceof Map<?, ?> map) {
                next.addAll(map.values());
            } else if (object instanceof Collection<?> all && !isOwn(object.getClass())) {
                next.addAll(all);
            }
        }
        return found;
    }

    private static List<Object> fieldValues(Class<?> type, Object object, boolean areStatic)
            throws IllegalAccessException {
        List<Object> values = new ArrayList<>();
        for (Class<?> owner = type; owner != null && isOwn(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                boolean isWanted = Modifier.isStatic(field.getModifiers()) == areStatic;
                if (isWanted && field.trySetAccessible()) {
                    Optional.ofNullable(field.get(object)).ifPresent(values::add);
                }
            }
        }
        return values;
    }

    private static boolean isOwn(Class<?> type) {
        return type.getName().startsWith("dev.pinwheel.") && !type.getName().startsWith("dev.pinwheel.etcd.tests.");
    }
}
