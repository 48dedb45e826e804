package dev.pinwheel.etcd.spring.internal.locks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests whether a polling {@code tryLock} joins the lock's queue or only watches the current holder. The tests advance
 * the clock manually.
 */
@Tag("slow")
class TimedTriesTest {
    private static final String NAME = "locks/leader";

    /** A generous timeout that should only expire if something hangs. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient etcd = connect();
    private final EtcdClient other = connect();
    private final EtcdReentrantLock holder = lockOf(etcd);
    private final EtcdReentrantLock follower = lockOf(other);
    private final AtomicLong now = new AtomicLong();
    private final TimedTries tries = new TimedTries(other.async().kv(), "locks/", now::get, NANOSECONDS::sleep);

    @BeforeEach
    void timeOutOnce() throws InterruptedException {
        holder.lock();
        assertThat(poll()).isFalse();
    }

    @AfterEach
    void close() {
        if (holder.isHeldByCurrentThread()) {
            holder.unlock(); // An open lock would delay closing the client by its margin.
        }
        other.close();
        etcd.close();
        cluster.close();
    }

    @Test
    void withinAMinute_joinsTheQueue() throws InterruptedException {
        pass(Duration.ofSeconds(59));
        assertThat(poll()).isFalse();

        assertJoinsTheQueue();
    }

    @Test
    void afterAMinuteOfPolling_waitsWithoutWriting() throws InterruptedException {
        pass(Duration.ofSeconds(59));
        assertThat(poll()).isFalse();
        pass(Duration.ofSeconds(1));
        awaitPollWithoutWrite();

        FutureTask<Boolean> next = new FutureTask<>(this::waitForTheLock);
        Thread waiting = new Thread(next);
        waiting.start();
        await().atMost(LIMIT).until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
        holder.unlock();

        assertThat(next).succeedsWithin(LIMIT).isEqualTo(true);
    }

    @Test
    void anotherHolder_beginsAnotherMinuteInTheQueue() throws InterruptedException {
        becomeIdleAndChangeTheHolder();

        assertThat(poll()).isFalse();

        assertJoinsTheQueue();
    }

    @Test
    void anotherHolderThatStays_endsTheWritesAgain() {
        becomeIdleAndChangeTheHolder();

        await().atMost(LIMIT).pollInSameThread().until(() -> {
            pass(Duration.ofMinutes(1));
            return isPollWithoutWrite();
        });
    }

    @Test
    void tryThatEndsBeforeItSeesTheHolder_beginsNoNewMinute() throws InterruptedException {
        pass(Duration.ofMinutes(1));
        awaitPollWithoutWrite();

        assertThat(tries.tryLock(NAME, follower, 1)).isFalse();

        awaitPollWithoutWrite();
    }

    @Test
    void etcdFailsAfterAMinute_nextTryOpensNoWatch() {
        pass(Duration.ofMinutes(1));
        awaitPollWithoutWrite();
        EtcdReentrantLock unavailable = (EtcdReentrantLock) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EtcdReentrantLock.class}, (_, _, _) -> {
                    throw new ClusterException("no endpoint works", List.of(), Outcome.NOT_APPLIED);
                });

        // Use a 1 ns timeout, because the failing lock is called only if the attempt times out before its watch sees
        // the holder.
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThatThrownBy(() -> tries.tryLock(NAME, unavailable, 1))
                        .isInstanceOf(ClusterException.class));

        assertJoinsTheQueue();
    }

    private void becomeIdleAndChangeTheHolder() {
        pass(Duration.ofMinutes(1));
        awaitPollWithoutWrite();
        holder.unlock();
        holder.lock();
    }

    private void assertJoinsTheQueue() {
        awaitContenders(1);
        FutureTask<Boolean> next = new FutureTask<>(this::waitForTheLock);
        new Thread(next).start();

        awaitContenders(2);
        holder.unlock();
        assertThat(next).succeedsWithin(LIMIT).isEqualTo(true);
    }

    private void awaitContenders(int count) {
        await().atMost(LIMIT).until(() -> queue().count() == count);
    }

    /**
     * Polls until an attempt writes nothing. This may take several attempts, because one that times out before its
     * watch sees the holder still joins the queue.
     */
    private void awaitPollWithoutWrite() {
        await().atMost(LIMIT).pollInSameThread().until(this::isPollWithoutWrite);
    }

    private boolean isPollWithoutWrite() throws InterruptedException {
        long before = queue().position().revision();
        return !poll() && queue().position().revision() == before;
    }

    private boolean poll() throws InterruptedException {
        return tries.tryLock(NAME, follower, MILLISECONDS.toNanos(200));
    }

    private boolean waitForTheLock() throws InterruptedException {
        boolean isLocked = tries.tryLock(NAME, follower, MINUTES.toNanos(5));
        if (isLocked) {
            follower.unlock();
        }
        return isLocked;
    }

    private Get.Result queue() {
        return etcd.kv().get(Get.prefix(NAME + "/"));
    }

    private void pass(Duration time) {
        now.addAndGet(time.toNanos());
    }

    private static EtcdReentrantLock lockOf(EtcdClient client) {
        return Recipes.of(client).withTtl(Duration.ofMinutes(10)).reentrantLock(NAME);
    }

    private EtcdClient connect() {
        return EtcdClient.builder()
                .endpoints(cluster.endpoints())
                .transport("jdk")
                .deadline(LIMIT)
                .responseTimeout(LIMIT)
                .livenessProbeAfter(Duration.ZERO)
                .build();
    }
}
