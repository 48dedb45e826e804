package dev.pinwheel.etcd.internal.v3.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** The holders of one lease. Notifying them takes no lock, and follows the order in which they came. Thread-safe. */
final class LeaseHolders {
    private final Map<Long, CompletableFuture<String>> inOrder = new ConcurrentSkipListMap<>();

    @GuardedBy("this")
    private final IdentityHashMap<CompletableFuture<String>, Long> numbers = new IdentityHashMap<>(2);

    @GuardedBy("this")
    private long lastNumber;

    /** Adds a holder, unless it is already there. */
    synchronized void add(CompletableFuture<String> notice) {
        numbers.putIfAbsent(notice, ++lastNumber);
        inOrder.put(numbers.get(notice), notice);
    }

    /** Removes a holder. Returns true if it was the last one. */
    synchronized boolean remove(CompletableFuture<String> notice) {
        Long number = numbers.remove(notice);
        return number != null && inOrder.remove(number) != null && numbers.isEmpty();
    }

    boolean isEmpty() {
        return inOrder.isEmpty();
    }

    void notifyOfLoss(String message) {
        inOrder.values().forEach(notice -> notice.complete(message));
    }
}
