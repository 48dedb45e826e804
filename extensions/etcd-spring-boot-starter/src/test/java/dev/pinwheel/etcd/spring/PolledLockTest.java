package dev.pinwheel.etcd.spring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests calling tryLock repeatedly on a LockRegistry lock, as Spring's leader election does. */
@Tag("slow")
class PolledLockTest extends ApplicationFixture {
    private static final String NAME = "spring.application.name=shop";
    private static final String REGISTRY = "pinwheel.etcd.lock-registry.enabled=true";
    private static final Requests WRITES = Requests.path("/etcdserverpb.KV/Txn");

    PolledLockTest() {
        sources.add(LocksTest.WithLocks.class);
    }

    private static Lock leader(ApplicationContext context) {
        return context.getBean(LockRegistry.class).obtain("leader");
    }

    @Test
    void afterATimeout_getsItsTurnBeforeTheHolderLocksAgain() throws InterruptedException {
        Lock holder = leader(start(NAME, REGISTRY));
        Lock poller = leader(start(NAME, REGISTRY));
        assertThat(holder.tryLock()).isTrue();
        assertThat(poller.tryLock(1, MILLISECONDS)).isFalse();
        await().until(() -> contenders() == 1);

        FutureTask<Boolean> next = new FutureTask<>(() -> poller.tryLock(5, MINUTES));
        new Thread(next).start();

        await().until(() -> contenders() == 2);
        holder.unlock();
        assertThat(holder.tryLock()).isFalse();
        assertThat(next).succeedsWithin(LIMIT).isEqualTo(true);
    }

    @Test
    void longestTimeout_waitsForTheLock() {
        Lock holder = leader(start(NAME, REGISTRY));
        Lock follower = leader(start(NAME, REGISTRY));
        assertThat(holder.tryLock()).isTrue();

        FutureTask<Boolean> next = new FutureTask<>(() -> follower.tryLock(Long.MAX_VALUE, MINUTES));
        new Thread(next).start();

        await().until(() -> contenders() == 2);
        holder.unlock();
        assertThat(next).succeedsWithin(LIMIT).isEqualTo(true);
    }

    @Test
    @Tag("real-time")
    void refusal_warnsOnceAndIsRepeatedWithoutAskingEtcd(CapturedOutput output) {
        etcd.auth().users().add("app", SECRET);
        enableAuthentication();
        Lock lock = leader(start(NAME, REGISTRY, "pinwheel.etcd.username=app", "pinwheel.etcd.password=" + SECRET));
        assertThatThrownBy(() -> lock.tryLock(1, MILLISECONDS)).isInstanceOf(RefusedException.class);
        int writes = cluster.journal().entries(WRITES).size();

        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> lock.tryLock(1, MILLISECONDS)).isInstanceOf(RefusedException.class);
        }

        assertThat(cluster.journal().entries(WRITES)).hasSize(writes);
        assertThat(output).containsOnlyOnce("needs permission to read and write locks/shop/");
    }

    @Test
    @Tag("slow") // Waits for the backoff after a rejected attempt.
    void foreignKeyIsDeleted_nextTryGetsTheLockAfterThePause(CapturedOutput output) throws InterruptedException {
        etcd.kv().put("locks/shop/leader/readme", "");
        Lock lock = leader(start(NAME, REGISTRY));
        assertThatThrownBy(() -> lock.tryLock(1, MILLISECONDS)).isInstanceOf(RefusedException.class);
        assertThat(output).contains("WARN", "locks/shop/leader/readme");

        etcd.kv().delete("locks/shop/leader/readme");

        assertThat(lock.tryLock(1, MINUTES)).isTrue();
    }

    private long contenders() {
        return etcd.kv().get(Get.prefix("locks/")).count();
    }
}
