package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class ReadWriteLockTest extends WithCluster {
    private final EtcdReadWriteLock lock = recipes.readWriteLock("a");

    @Test
    void readers_shareTheLock_butDoNotOvertakeAWriter() throws Exception {
        Lock first = lock.acquireRead();
        Lock second = lock.tryAcquireRead(Duration.ZERO).orElseThrow();
        Future<Lock> writer = threads.submit(others.readWriteLock("a")::acquireWrite);
        awaitKeys("a/", 3);
        Future<Lock> late = threads.submit(lock::acquireRead);
        awaitKeys("a/", 4);

        second.close();
        assertThat(lock.tryAcquireRead(Duration.ofMillis(100))).isEmpty();
        assertThat(writer).isNotDone();
        first.close();
        long token = writer.get().fencingToken();
        assertThat(lock.tryAcquireWrite(Duration.ZERO)).isEmpty();
        assertThat(late).isNotDone();
        writer.get().close();

        assertThat(late.get().fencingToken()).isGreaterThan(token);
        assertThat(entries("a/")).hasSize(1);
    }

    @Test
    void reader_waitsForAPlainLockOfTheName() {
        try (Lock plain = other.locks().acquire("a")) {
            assertThat(lock.tryAcquireRead(Duration.ofMillis(50))).isEmpty();
            assertThat(plain.isHeld()).isTrue();
        }
    }

    @Test
    void acquire_afterALostResponse_leavesNoSecondKey() {
        etcd.kv().put("warm", "up");
        cluster.faults().next(1).matching(TRANSACTIONS).inject(Fault.resetAfterApplying());

        Lock writer = lock.acquireWrite();

        assertThat(entries("a/")).extracting(KeyValue::createRevision).containsExactly(writer.fencingToken());
    }

    @Test
    void waiter_whoseKeyIsDeleted_entersAgain() throws Exception {
        Lock reader = lock.acquireRead();
        Future<Lock> writer = threads.submit(lock::acquireWrite);
        awaitKeys("a/write/", 1);

        other.kv().delete(Delete.prefix("a/write/"));
        awaitKeys("a/write/", 1);
        reader.close();

        assertThat(writer.get().isHeld()).isTrue();
    }

    @Test
    void waiter_thatIsInterrupted_leavesNoKey() throws Exception {
        try (Lock writer = lock.acquireWrite()) {
            CompletableFuture<Boolean> flag = new CompletableFuture<>();
            Future<?> reader = threads.submit(() -> {
                assertThatThrownBy(lock::acquireRead).isInstanceOf(CallCancelledException.class);
                flag.complete(Thread.interrupted());
            });
            awaitKeys("a/read/", 1);
            reader.cancel(true);

            assertThat(flag.get()).isTrue();
            awaitKeys("a/read/", 0);
            assertThat(writer.isHeld()).isTrue();
        }
    }
}
