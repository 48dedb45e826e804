package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.internal.v3.kv.Guard;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The lease and lock workers of {@link FaultWorkload}. */
record Holders(EtcdClient etcd, ResultLog log) {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final String LEASED_KEY = "/w/lease";
    private static final String LOCK = "/w/lock";

    /** Grants a lease, attaches a key to it, and blocks until the lease is lost. */
    void keepLease(long number) throws InterruptedException {
        String value = "l" + number;
        ResultLog.Entry entry = log.begin("lease");
        try (Lease lease = etcd.leases().grant(TTL)) {
            etcd.kv().put(Put.of(LEASED_KEY, value).withLease(lease));
            entry.end("granted", LEASED_KEY, value);
            CountDownLatch lost = new CountDownLatch(1);
            lease.onLost(lost::countDown);
            // The API doesn't report renewals, so log one each time the lease survives a full TTL.
            while (!lost.await(lease.ttl().toMillis(), TimeUnit.MILLISECONDS)) {
                log.event("lease", "renewed", LEASED_KEY, value);
            }
            log.event("lease", "lost", LEASED_KEY, value);
        } catch (EtcdException failure) {
            entry.fail(failure);
        }
    }

    void holdLock(String holder, Duration time) throws InterruptedException {
        ResultLog.Entry entry = log.begin("lock");
        try {
            Optional<Lock> acquired = etcd.locks().withTtl(TTL).tryAcquire(LOCK, MAX_WAIT);
            if (acquired.isEmpty()) {
                entry.end("error", "-", holder);
                return;
            }
            String key = Guard.of(acquired.get()).guardKey().utf8();
            entry.end("held", key, holder);
            boolean isHeld;
            try (Lock lock = acquired.get()) {
                isHeld = isHeldFor(time, lock);
                log.event("lock", isHeld ? "releasing" : "lost", key, holder);
            }
            if (isHeld) {
                log.event("lock", "released", key, holder);
            }
        } catch (EtcdException failure) {
            entry.fail("error", "-", holder, failure);
        }
    }

    /** Waits for {@code time} and returns whether the lock is still held. Returns early if the lock is lost. */
    private static boolean isHeldFor(Duration time, Lock lock) throws InterruptedException {
        CountDownLatch lost = new CountDownLatch(1);
        lock.onLost(lost::countDown);
        return !lost.await(time.toMillis(), TimeUnit.MILLISECONDS) && lock.isHeld();
    }
}
