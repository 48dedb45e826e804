package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Counts the locks and leaderships of a client, and reports each loss once. Thread-safe. */
public final class OpenLocks {
    private final ClientEvents events;
    private final Set<HeldPlace> held = new OrderedSet<>();
    private final Set<CompletableFuture<?>> waiting = new OrderedSet<>();
    private final Map<Class<?>, Object> ofRecipes = new ConcurrentHashMap<>();

    /** Has no locks yet. */
    public OpenLocks(ClientEvents events) {
        this.events = events;
    }

    /** Returns how many locks the application holds. */
    public int held() {
        return (int) held.stream().filter(HeldPlace::isHeld).count();
    }

    /** Returns how many calls wait for a lock. */
    public int waiting() {
        return (int)
                waiting.stream().filter(acquisition -> !acquisition.isDone()).count();
    }

    @SuppressWarnings("CollectionUndefinedEquality") // A future equals only itself.
    void waitsUntil(CompletableFuture<?> acquisition) {
        waiting.add(acquisition);
        Futures.whenDone(acquisition, (place, failure) -> waiting.remove(acquisition));
    }

    /** Returns what the recipes know of the locks of this client, such as the threads that own them. */
    <T> T ofRecipes(Class<T> type, Supplier<T> first) {
        return type.cast(ofRecipes.computeIfAbsent(type, unused -> first.get()));
    }

    void add(HeldPlace holding) {
        held.add(holding);
        Futures.onSuccess(holding.loss(), reason -> {
            if (remove(holding)) {
                reportLoss(holding);
            }
        });
    }

    /** Returns false if the loss of the lock has been reported. */
    boolean remove(HeldPlace holding) {
        return held.remove(holding);
    }

    void reportLoss(HeldPlace holding) {
        LockQueue queue = holding.queue();
        String what = queue.kind() == LockQueue.Kind.LOCK ? queue.toString() : "the leadership of " + queue;
        events.lockLost(queue.name(), what, holding.lossReason());
    }
}
