package dev.pinwheel.etcd.spring.internal.locks;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.spring.internal.client.Remedies;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Spares etcd when a lock is polled. Spring's leader election calls the timed {@code tryLock} without end, and logs its
 * failures only for debugging. Each try that joins the queue in etcd takes two revisions. Thread-safe.
 */
final class TimedTries {
    private static final Log LOG = LogFactory.getLog(TimedTries.class);
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(5);

    /** An application may have a lock for each order. A name that is forgotten only joins the queue once more. */
    private static final int MAX_NAMES = 1_000;

    private final AsyncKv kv;
    private final String prefix;

    /** The names whose last try has failed, the oldest failure first. */
    private final Map<String, Failure> failures = new LinkedHashMap<>();

    private sealed interface Failure {}

    /** Another had the lock. The read of its key does not delay the try that has timed out. */
    private record TimedOut(CompletableFuture<Get.Result> holder) implements Failure {}

    private record Refused(RefusedException cause, long nanoTime) implements Failure {}

    TimedTries(AsyncKv kv, String prefix) {
        this.kv = kv;
        this.prefix = prefix;
    }

    /** Tries a lock that this thread does not hold. */
    boolean tryLock(String name, EtcdReentrantLock lock, long nanos) throws InterruptedException {
        long start = System.nanoTime();
        LongSupplier left = () -> nanos - (System.nanoTime() - start);
        Failure last = lastFailure(name);
        if (last instanceof TimedOut timedOut && staysHeld(timedOut, left)) {
            return false;
        }
        if (last instanceof Refused refused) {
            pause(refused, nanos);
        }
        try {
            boolean isTaken = lock.tryLock(left.getAsLong(), NANOSECONDS);
            remember(name, isTaken ? null : new TimedOut(kv.get(firstInQueue(name))));
            return isTaken;
        } catch (RefusedException e) {
            if (!(remember(name, new Refused(e, System.nanoTime())) instanceof Refused)) {
                LOG.warn("etcd refuses the " + lock + ", so the next try waits " + PAUSE_AFTER_REFUSAL.toSeconds()
                        + " s: " + Remedies.explain(e, "read and write " + prefix));
            }
            throw e;
        }
    }

    private static Get firstInQueue(String name) {
        return Get.prefix(name + "/")
                .sortBy(Get.SortKey.CREATE_REVISION, Get.SortOrder.ASCENDING)
                .limit(1);
    }

    /** Waits for the end of the pause. Repeats the refusal if the caller's time ends first. */
    private static void pause(Refused refused, long nanos) throws InterruptedException {
        long rest = PAUSE_AFTER_REFUSAL.toNanos() - (System.nanoTime() - refused.nanoTime());
        NANOSECONDS.sleep(Math.min(rest, nanos));
        if (rest > nanos) {
            throw new RefusedException(
                    refused.cause().reason(), String.valueOf(refused.cause().getMessage()));
        }
    }

    /**
     * Waits without writing. Returns true if the same holder had the lock until the time was up. If etcd does not show
     * that, the result is false, and the ordinary try that follows reports the reason.
     */
    private boolean staysHeld(TimedOut last, LongSupplier left) throws InterruptedException {
        try {
            Optional<KeyValue> holder =
                    last.holder().get(left.getAsLong(), NANOSECONDS).first().filter(entry -> entry.leaseId() != 0);
            return holder.isPresent() && stays(holder.get(), left.getAsLong());
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private boolean stays(KeyValue holder, long nanos) throws InterruptedException {
        AtomicBoolean isSeen = new AtomicBoolean();
        CountDownLatch end = new CountDownLatch(1);
        CompletableFuture<Void> watch =
                kv.watch(KeyRange.key(holder.keyBytes()), WatchOptions.fromSnapshot(), event -> {
                    if (event instanceof WatchEvent.Snapshot snapshot
                            && snapshot.entries().contains(holder)) {
                        isSeen.set(true);
                    } else {
                        end.countDown();
                    }
                });
        try {
            var unused = watch.whenComplete((result, failure) -> end.countDown());
            return !end.await(nanos, NANOSECONDS) && isSeen.get();
        } finally {
            watch.cancel(false);
        }
    }

    private synchronized @Nullable Failure lastFailure(String name) {
        return failures.get(name);
    }

    /** Replaces the failure of a name, and returns the earlier one. Null stands for a success. */
    private synchronized @Nullable Failure remember(String name, @Nullable Failure failure) {
        Failure earlier = failures.remove(name);
        if (failure != null) {
            failures.put(name, failure);
        }
        if (failures.size() > MAX_NAMES) {
            failures.remove(failures.keySet().iterator().next());
        }
        return earlier;
    }
}
