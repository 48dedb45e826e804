package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Starts writes in the order in which they were made. Each waits until the writes are settled that were given up before
 * it was made, because those must not overwrite it. Thread-safe.
 */
final class WriteOrder {
    private record Waiting(long number, Runnable start) {}

    // The lock guards the fields below. Nothing else is called while it is held.
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<PendingWrite, Long> unsettled = new LinkedHashMap<>();
    private final Map<PendingWrite, Waiting> waiting = new LinkedHashMap<>();
    private long lastNumber; // Orders the entries of both maps.
    private boolean isStarting; // Whether a thread is starting writes that have waited.

    /** Lets later writes wait until a write is settled. */
    void givenUp(PendingWrite write) {
        if (locked(() -> unsettled.putIfAbsent(write, ++lastNumber) == null)) {
            Futures.whenDone(write.settled(), (known, unknown) -> settled(write));
        }
    }

    /** Runs {@code start}, which must not throw, as soon as the write need not wait. */
    void start(PendingWrite write, Runnable start) {
        if (locked(() -> addIfItWaits(write, start))) {
            Futures.whenDone(write.result(), (ending, failure) -> locked(() -> waiting.remove(write) != null));
        } else {
            start.run();
        }
    }

    private boolean addIfItWaits(PendingWrite write, Runnable start) {
        boolean waits = isStarting || !unsettled.isEmpty();
        if (waits) {
            waiting.put(write, new Waiting(++lastNumber, start));
        }
        return waits;
    }

    private void settled(PendingWrite write) {
        boolean isOthersJob = locked(() -> {
            unsettled.remove(write);
            boolean wasStarting = isStarting;
            isStarting = true;
            return wasStarting;
        });
        if (!isOthersJob) {
            for (Optional<Waiting> next = locked(this::poll); next.isPresent(); next = locked(this::poll)) {
                Futures.guard(next.get().start(), Futures::log);
            }
        }
    }

    private Optional<Waiting> poll() {
        long oldest = unsettled.values().stream().findFirst().orElse(Long.MAX_VALUE);
        Optional<Waiting> next = waiting.values().stream().findFirst().filter(first -> first.number() < oldest);
        next.ifPresent(waiting.values()::remove);
        isStarting = next.isPresent();
        return next;
    }

    private <T> T locked(Supplier<T> access) {
        lock.lock();
        try {
            return access.get();
        } finally {
            lock.unlock();
        }
    }
}
