package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@SuppressWarnings("LockNotBeforeTry") // These tests control exactly when the lock is released.
class ReentrantLockTest extends WithCluster {
    private final EtcdReentrantLock lock = recipes.reentrantLock("app/a");

    @Test
    void lock_throughOtherObjectsAndViews_isTheSameLock() {
        EtcdReentrantLock same = Recipes.of(etcd.withNamespace("app/")).reentrantLock("a");
        lock.lock();
        assertThat(same.tryLock()).isTrue();
        assertThat(same.held()).isSameAs(lock.held());

        lock.unlock();
        assertThat(other.locks().tryAcquire("app/a", Duration.ZERO)).isEmpty();
        same.unlock();

        assertThat(entries("app/")).isEmpty();
        assertThat(lock.isHeldByCurrentThread()).isFalse();
    }

    @Test
    void otherThread_cannotTakeOrReleaseIt() throws Exception {
        lock.lock();

        assertThat(threads.submit(() -> lock.tryLock() || lock.tryLock(20, TimeUnit.MILLISECONDS))
                        .get())
                .isFalse();
        assertThatThrownBy(threads.submit(lock::unlock)::get).hasCauseInstanceOf(IllegalMonitorStateException.class);
        assertThat(entries("app/")).hasSize(1);
    }

    @Test
    void threadsOfTwoClients_excludeEachOther() throws Exception {
        int[] count = {0};
        List<Callable<Boolean>> tasks = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            EtcdReentrantLock own = (i % 2 == 0 ? recipes : others).reentrantLock("a");
            tasks.add(() -> {
                own.lock();
                int before = count[0];
                boolean hasOneContenderEach = entries("a/").size() <= 2;
                count[0] = before + 1;
                own.unlock();
                return hasOneContenderEach;
            });
        }

        for (Future<Boolean> task : threads.invokeAll(tasks)) {
            assertThat(task.get()).isTrue();
        }
        assertThat(count[0]).isEqualTo(40);
    }

    @Test
    void lock_afterAnInterrupt_waitsOnAndKeepsTheFlag() throws Exception {
        Lock holder = other.locks().acquire("app/a");
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Future<Boolean> waiter = threads.submit(() -> {
            thread.complete(Thread.currentThread());
            lock.lock();
            lock.unlock();
            return Thread.interrupted();
        });
        awaitKeys("app/", 2);

        thread.get().interrupt();
        holder.close();

        assertThat(waiter.get()).isTrue();
        awaitKeys("app/", 0);
    }

    @Test
    void lockInterruptibly_afterAnInterrupt_leavesBothQueues() throws Exception {
        try (Lock holder = other.locks().acquire("app/a")) {
            CompletableFuture<Boolean> flag = new CompletableFuture<>();
            Future<?> waiter = threads.submit(() -> {
                assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
                flag.complete(Thread.interrupted());
            });
            awaitKeys("app/", 2);
            waiter.cancel(true);

            assertThat(flag.get()).isFalse();
            awaitKeys("app/", 1);
            assertThat(holder.isHeld()).isTrue();
        }
        assertThat(lock.tryLock()).isTrue();
    }

    @Test
    void closingClient_endsTheWaitOfOtherThreads() throws Exception {
        lock.lock();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Future<?> waiter = threads.submit(() -> {
            thread.complete(Thread.currentThread());
            lock.lock();
        });
        eventually(() -> thread.get().getState() != Thread.State.RUNNABLE);

        etcd.close();

        assertThatThrownBy(() -> waiter.get(10, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(CallCancelledException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(() -> threads.submit(lock::lock).get(10, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    void lock_afterALoss_throws() {
        lock.lock();
        other.kv().delete(Delete.prefix("app/"));
        eventually(() -> lostLocks.contains("app/a"));

        assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
        lock.unlock();
        assertThat(lock.isHeldByCurrentThread()).isFalse();
    }

    @Test
    void unlock_afterAnUnnoticedLoss_throwsAndFreesTheLock() throws Exception {
        lock.lock();
        other.kv().delete(Delete.prefix("app/"));

        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        assertThat(threads.submit(() -> lock.tryLock()).get()).isTrue();
    }
}
