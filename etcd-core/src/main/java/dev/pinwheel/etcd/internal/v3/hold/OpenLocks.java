package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Counts the locks and leaderships of a client. Thread-safe. */
public final class OpenLocks {
    private final Set<Hold> held = new OrderedSet<>();

    @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
    private final Set<CompletableFuture<?>> waiting = new OrderedSet<>();

    private final Map<Class<?>, Object> ofRecipes = new ConcurrentHashMap<>();

    OpenLocks() {}

    /** Returns how many locks the application holds. */
    public int held() {
        return (int) held.stream().filter(Hold::isHeld).count();
    }

    /** Returns how many calls wait for a lock. */
    public int waiting() {
        return (int)
                waiting.stream().filter(acquisition -> !acquisition.isDone()).count();
    }

    @SuppressWarnings("CollectionUndefinedEquality") // A future equals only itself.
    void addWaiter(CompletableFuture<?> acquisition) {
        waiting.add(acquisition);
        Futures.whenDone(acquisition, (_, _) -> waiting.remove(acquisition));
    }

    /**
     * Returns the client's one instance of a type, and creates it on first use. The recipes keep their state in it,
     * such as the threads that own reentrant locks.
     */
    public <T> T ofRecipes(Class<T> type, Supplier<T> first) {
        return type.cast(ofRecipes.computeIfAbsent(type, _ -> first.get()));
    }

    void add(Hold hold) {
        held.add(hold);
    }

    void remove(Hold hold) {
        held.remove(hold);
    }
}
