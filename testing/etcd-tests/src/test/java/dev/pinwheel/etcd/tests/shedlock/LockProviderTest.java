package dev.pinwheel.etcd.tests.shedlock;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.spring.EtcdLockProvider;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the ShedLock provider under faults, using a fake clock. */
class LockProviderTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    private static final Requests WRITES = Requests.path("/etcdserverpb.KV/Txn");
    private static final Requests READS = Requests.path("/etcdserverpb.KV/Range");

    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(cluster.endpoints()).build();
    private final LockProvider first = new EtcdLockProvider(etcd, "jobs/");
    private final LockProvider second = new EtcdLockProvider(etcd, "jobs/");

    @BeforeEach
    void startClock() {
        setMinute(0);
    }

    @AfterEach
    void close() {
        ClockProvider.setClock(Clock.systemUTC());
        etcd.close();
        cluster.close();
    }

    private static void setMinute(int minute) {
        ClockProvider.setClock(Clock.fixed(START.plus(ofMinutes(minute)), ZoneOffset.UTC));
    }

    private static Optional<SimpleLock> lock(LockProvider process, Duration atLeast) {
        return process.lock(new LockConfiguration(ClockProvider.now(), "report", ofMinutes(10), atLeast));
    }

    private KeyValue stored() {
        return etcd.kv().get("jobs/report").orElseThrow();
    }

    @Test
    void storedFormat_isWrittenAndRead() {
        SimpleLock lock = lock(first, ofMinutes(1)).orElseThrow();
        assertThat(stored().value()).matches("2026-01-01T12:01:00Z 2026-01-01T12:10:00Z \\S+");
        assertThat(etcd.leases().times(stored().leaseId()).granted()).hasMinutes(11);
        lock.unlock();
        assertThat(stored().value()).matches("2026-01-01T12:01:00Z 2026-01-01T12:01:00Z \\S+");

        etcd.kv().put("jobs/report", "2026-01-01T12:00:00.250Z 2026-01-01T12:04:00.250Z any owner");
        setMinute(4);
        assertThat(lock(first, ZERO)).isEmpty();
        setMinute(5);
        assertThat(lock(first, ZERO)).isPresent();
    }

    @Test
    void runningJob_excludesItsOwnProcessAfterTheLeastTime() {
        SimpleLock lock = lock(first, ZERO).orElseThrow();
        assertThat(lock(first, ZERO)).isEmpty();
        assertThat(lock.extend(ofMinutes(10), ZERO)).isPresent();
        assertThat(lock(first, ZERO)).isEmpty();
    }

    @Test
    void lateUnlock_leavesTheNextOwnersLock() {
        SimpleLock late = lock(first, ofMinutes(10)).orElseThrow();
        setMinute(10);
        assertThat(lock(second, ZERO)).isPresent();
        KeyValue next = stored();

        // Simulate a slow clock in the first process, which thinks that it holds the lock for another minute.
        setMinute(9);
        late.unlock();

        assertThat(stored()).isEqualTo(next);
    }

    @Test
    void extend_afterAnotherProcessTookTheLock_fails() {
        SimpleLock lost = lock(first, ZERO).orElseThrow();
        etcd.kv().delete("jobs/report");
        assertThat(lock(second, ZERO)).isPresent();

        assertThat(lost.extend(ofMinutes(10), ZERO)).isEmpty();
    }

    @Test
    void lostResponses_neitherSkipTheJobNorKeepItsLock() {
        lock(first, ZERO).orElseThrow().unlock();

        cluster.faults().next(1).matching(WRITES).inject(Fault.resetAfterApplying());
        SimpleLock lock = lock(first, ZERO).orElseThrow();
        cluster.faults().next(1).matching(WRITES).inject(Fault.resetAfterApplying());
        lock.unlock();

        assertThat(lock(second, ZERO)).isPresent();
    }

    @Test
    void slowCall_doesNotRepeatTheJobThatAnotherHasDone() {
        lock(first, ofMinutes(1)).orElseThrow().unlock();
        try (EtcdClient slow = delayedBy(() -> setMinute(2))) {
            LockProvider late = new EtcdLockProvider(slow, "jobs/");

            assertThat(lock(late, ofMinutes(1))).isEmpty();
            assertThat(lock(late, ofMinutes(1))).isPresent();
        }
    }

    @Test
    void callDuringAJob_doesNotRepeatIt_althoughItEndsBeforeTheRead() {
        SimpleLock running = lock(first, ZERO).orElseThrow();
        setMinute(1);
        try (EtcdClient slow = delayedBy(() -> {
            setMinute(2);
            running.unlock();
        })) {
            assertThat(lock(new EtcdLockProvider(slow, "jobs/"), ZERO)).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void callThatIsSlowerThanTheLock_doesNotRepeatTheJob() {
        Duration time = Duration.ofSeconds(1);
        LockConfiguration times = new LockConfiguration(START, "report", time, time);
        try (EtcdClient slow = delayedBy(() -> {
            first.lock(times).orElseThrow().unlock();
            etcd.kv().put(Put.of("timer", "").withTtl(Duration.ofSeconds(3)));
            await().until(() -> etcd.kv().get("timer").isEmpty());
        })) {
            assertThat(new EtcdLockProvider(slow, "jobs/").lock(times)).isEmpty();
        }
    }

    @Test
    void lockExpiresBeforeTheRead_isNeitherAcquiredNorStored() {
        try (EtcdClient slow = delayedBy(() -> setMinute(10))) {
            assertThat(lock(new EtcdLockProvider(slow, "jobs/"), ZERO)).isEmpty();
        }
        assertThat(etcd.kv().get("jobs/report")).isEmpty();
    }

    @Test
    void lockExpiresDuringTheWrite_isNotAcquired() {
        InstantSource jumpsAtTheWrite =
                () -> etcd.async().kv().get("jobs/report").join().isEmpty() ? START : START.plus(ofMinutes(10));
        ClockProvider.setClock(jumpsAtTheWrite.withZone(ZoneOffset.UTC));

        assertThat(lock(first, ZERO)).isEmpty();
        assertThat(lock(second, ZERO)).isPresent();
    }

    /** Returns a client that runs an action before its first call. */
    private EtcdClient delayedBy(Runnable action) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return V3Clients.builder()
                .endpoints(cluster.endpoints())
                .observer(_ -> {
                    if (isFirst.getAndSet(false)) {
                        action.run();
                    }
                    return CallObserver.Observation.NONE;
                })
                .deadline(ofMinutes(1))
                .build();
    }

    @Test
    void failedUnlock_blocksItsProcessOnlyForTheLeastTime() {
        SimpleLock lock = lock(first, ofMinutes(1)).orElseThrow();
        cluster.faults().always().matching(READS).inject(Fault.status(7, "etcdserver: permission denied"));
        cluster.faults().always().matching(WRITES).inject(Fault.status(7, "etcdserver: permission denied"));
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(LockException.class)
                .hasMessageContaining("cannot release lock jobs/report");
        cluster.faults().clear();

        assertThat(lock(first, ZERO)).isEmpty();
        setMinute(1);
        assertThat(lock(second, ZERO)).isEmpty();
        assertThat(lock(first, ZERO)).isPresent();
    }

    @Test
    void interruptedJob_releasesItsLockAndStaysInterrupted() {
        SimpleLock lock = lock(first, ZERO).orElseThrow();

        Thread.currentThread().interrupt();
        lock.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock(second, ZERO)).isPresent();
    }

    @Test
    void interruptDuringTheRelease_doesNotLeaveTheLock() {
        Thread job = Thread.currentThread();
        AtomicBoolean interrupts = new AtomicBoolean();
        try (EtcdClient client = V3Clients.builder()
                .endpoints(cluster.endpoints())
                .observer(_ -> {
                    if (interrupts.getAndSet(false)) {
                        job.interrupt();
                    }
                    return CallObserver.Observation.NONE;
                })
                .build()) {
            SimpleLock lock = lock(new EtcdLockProvider(client, "jobs/"), ZERO).orElseThrow();

            interrupts.set(true);
            lock.unlock();

            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(lock(second, ZERO)).isPresent();
    }

    @Test
    void foreignKey_isNamedAndKept_withoutItsValue() {
        etcd.kv().put("jobs/report", "the secret of others");

        assertThatThrownBy(() -> lock(first, ZERO))
                .isInstanceOf(LockException.class)
                .hasMessageContainingAll("jobs/report", "a different lock prefix")
                .hasMessageNotContaining("secret")
                .hasNoCause();
        assertThat(stored().version()).isEqualTo(1);
    }
}
