package dev.pinwheel.etcd.tests.released;

import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Shard;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * An instance with recipes and a session, of a service that is being updated. It is compiled with old versions, too.
 */
final class RollingRecipes implements AutoCloseable {
    static final int SHARDS = 4;

    final Set<Integer> shards = ConcurrentHashMap.newKeySet();

    private final List<Lock> held = new ArrayList<>();
    private final Elections elections;
    private final Recipes recipes;
    private final Session session;
    private final Worker worker;

    RollingRecipes(EtcdClient etcd) {
        elections = etcd.elections().withTtl(Timeouts.LONG);
        recipes = Recipes.of(etcd).withTtl(Timeouts.LONG);
        session = etcd.leases().openSession(Timeouts.LONG);
        worker = recipes.shards("shards", SHARDS, this::serve);
    }

    /**
     * Holds the names below "old/". Prints which names below "new/" are free, and a number. Runs until its input ends.
     *
     * @param arguments the endpoint
     */
    public static void main(String... arguments) throws IOException {
        try (EtcdClient etcd = RollingUpdate.connect(arguments[0]);
                RollingRecipes instance = new RollingRecipes(etcd)) {
            instance.hold("old/");
            System.out.println(instance.findFree("new/"));
            System.out.println(instance.nextNumber());
            System.in.transferTo(System.out);
        }
    }

    /** Waits for each recipe below a prefix, and keeps it. */
    void hold(String prefix) {
        recipes.reentrantLock(prefix + "reentrant").lock();
        held.add(recipes.readWriteLock(prefix + "written").acquireWrite());
        held.add(recipes.readWriteLock(prefix + "read").acquireRead());
        held.add(recipes.semaphore(prefix + "permits", 1).acquire());
        held.add(session.claim(Put.of(prefix + "claimed", "")));
        held.add(elections.campaign(prefix + "boss", prefix));
    }

    /** Returns the ways in which this instance gets a recipe below a prefix at once. */
    List<String> findFree(String prefix) {
        List<String> free = new ArrayList<>();
        if (recipes.reentrantLock(prefix + "reentrant").tryLock()) {
            free.add("reentrant lock");
        }
        note(
                free,
                "reader after writer",
                recipes.readWriteLock(prefix + "written").tryAcquireRead(Duration.ZERO));
        note(free, "writer after reader", recipes.readWriteLock(prefix + "read").tryAcquireWrite(Duration.ZERO));
        note(free, "second reader", recipes.readWriteLock(prefix + "read").tryAcquireRead(Duration.ZERO));
        note(free, "only permit", recipes.semaphore(prefix + "permits", 1).tryAcquire(Duration.ZERO));
        note(free, "second permit", recipes.semaphore(prefix + "permits", 2).tryAcquire(Duration.ZERO));
        note(free, "claim", session.tryClaim(Put.of(prefix + "claimed", ""), Duration.ZERO));
        if (elections.leader(prefix + "boss").isEmpty()) {
            free.add("leadership");
        }
        return free;
    }

    /** Returns waits in the queues below a prefix. Each gives its hold up at once. */
    List<Runnable> waitsFor(String prefix) {
        return List.of(
                () -> recipes.readWriteLock(prefix + "written").acquireRead().close(),
                () -> recipes.readWriteLock(prefix + "read").acquireWrite().close(),
                () -> recipes.semaphore(prefix + "permits", 1).acquire().close(),
                () -> elections.campaign(prefix + "boss", "next").close());
    }

    /** Reserves a block of ten numbers, and returns its first. */
    long nextNumber() {
        return recipes.sequence("sequence", 10).next();
    }

    private static void note(List<String> free, String way, Optional<? extends Lock> lock) {
        if (lock.isPresent()) {
            free.add(way);
            lock.get().close();
        }
    }

    private void serve(Shard shard) throws InterruptedException {
        shards.add(shard.number());
        try {
            new CountDownLatch(1).await();
        } finally {
            shards.remove(shard.number());
        }
    }

    /** Closing the client releases the reentrant locks. */
    @Override
    public void close() {
        held.forEach(Lock::close);
        worker.close();
        session.close();
    }
}
