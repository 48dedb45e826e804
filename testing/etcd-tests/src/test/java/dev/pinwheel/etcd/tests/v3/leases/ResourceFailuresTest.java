package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how lock and mirror failures are reported to the application. */
class ResourceFailuresTest {
    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
    private final EtcdClient client =
            V3Clients.builder().endpoints(etcd.endpoints()).build();

    @AfterEach
    void close() {
        client.close();
        etcd.close();
    }

    @Test
    void waitForAMirror_endsWhenItIsClosed() {
        Mirror mirror = client.kv().mirror(KeyRange.prefix("a"));
        WatchPosition present = client.kv().put("b", "1").position();
        WatchPosition future = new WatchPosition(present.api(), present.clusterId(), present.revision() + 1);
        CompletableFuture<Void> waiting = CompletableFuture.runAsync(() -> mirror.await(future));
        await().during(Duration.ofMillis(200)).until(() -> !waiting.isDone());
        mirror.close();
        assertThatThrownBy(() -> waiting.get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasMessageContaining("the mirror is closed");
    }

    @Test
    void interruptOfAJob_leavesNoFlag() {
        Thread caller = Thread.currentThread();
        assertThatThrownBy(() -> client.locks().whileHeld("a", _ -> {
                    caller.interrupt();
                    return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                }))
                .isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void exceptionOfAcquire_showsTheCaller() {
        client.kv().put("a/data", "1");
        assertThatThrownBy(() -> client.locks().acquire("a").close())
                .isInstanceOf(RefusedException.class)
                .satisfies(refused -> assertThat(refused.getStackTrace())
                        .anyMatch(
                                frame -> frame.getClassName().equals(getClass().getName())));
    }

    @Test
    void asynchronousWriteUnderALostLock_failsItsFuture() {
        try (Lock lock = client.locks().acquire("a")) {
            client.kv().delete(Delete.prefix("a/"));
            await().until(() -> !lock.isHeld());
            AsyncKv guarded = client.async().kv().guardedBy(lock);
            assertThatThrownBy(() -> guarded.put("b", "1").get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(LockLostException.class);
            assertThat(client.kv().get("b")).isEmpty();
        }
    }
}
