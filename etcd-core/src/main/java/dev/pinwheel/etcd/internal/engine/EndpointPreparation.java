package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a client does before its first call, and again when it gets other endpoints: it looks up their addresses (F18),
 * and asks them for their cluster (C10). Both take a bounded time, and neither can fail. Thread-safe.
 */
final class EndpointPreparation {
    private static final Duration MAX_LOOKUP_TIME = Duration.ofSeconds(1);

    private final Lookups lookups;
    private final Pauses pauses;
    private final Supplier<CompletableFuture<Boolean>> askTargets;
    private final AtomicReference<@Nullable Gate> gate = new AtomicReference<>();
    private volatile CompletableFuture<Boolean> lookup = CompletableFuture.completedFuture(true);

    EndpointPreparation(Lookups lookups, Pauses pauses, Supplier<CompletableFuture<Boolean>> askTargets) {
        this.lookups = lookups;
        this.pauses = pauses;
        this.askTargets = askTargets;
    }

    /** Begins, if that has not happened yet. The gate opens when calls may begin. */
    Gate begin() {
        Gate known = gate.get();
        if (known != null) {
            lookups.used();
            return known;
        }
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        Gate closed = new Gate(mine, "for the addresses of the endpoints and their first responses");
        if (!gate.compareAndSet(null, closed)) {
            return begin();
        }
        Futures.whenDone(Futures.start(this::prepare), (yes, failure) -> {
            if (failure != null) {
                Futures.log(failure);
            }
            mine.complete(true);
        });
        return closed;
    }

    /** Begins if there are names. The future ends when their addresses are known, or that has taken too long. */
    CompletableFuture<Boolean> addresses() {
        if (!lookups.names().isEmpty()) {
            begin();
        }
        return lookup;
    }

    /** Lets the next call begin again. */
    void reset() {
        gate.set(null);
    }

    private CompletableFuture<Boolean> prepare() {
        lookup = pauses.completeAfter(MAX_LOOKUP_TIME, lookups.lookUp(), true);
        return lookup.thenCompose(found -> askTargets.get());
    }
}
