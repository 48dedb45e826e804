package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportConfig;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps idle connections, and limits the connections to each origin (T6.4, T7.1, T7.4).
 *
 * <p>Thread-safe. Completes futures without holding the lock.
 */
final class Pool {

    /**
     * A slot in the pool, which entitles its holder to one connection.
     *
     * @param idle a connection to reuse, or empty if the holder must open one
     */
    record Place(Optional<Connection> idle) {}

    private record Idle(Connection connection, Optional<ScheduledFuture<?>> eviction) {}

    private static final class PerOrigin {
        final Deque<Idle> newestFirst = new ArrayDeque<>();
        final Deque<CompletableFuture<Place>> waiting = new ArrayDeque<>();
        int connections;
        boolean isOutdated;
    }

    private final TransportConfig config;
    private final ScheduledExecutorService timer;
    private final Flaws flaws;
    private final Map<Origin, PerOrigin> origins = new HashMap<>();
    private boolean closed;
    private int races;

    Pool(TransportConfig config, ScheduledExecutorService timer, Flaws flaws) {
        this.config = config;
        this.timer = timer;
        this.flaws = flaws;
    }

    /**
     * Acquires a slot as soon as one is free. A caller that no longer needs the slot must cancel the future or release
     * the slot.
     */
    synchronized CompletableFuture<Place> take(Origin origin) {
        PerOrigin here = at(origin);
        origins.forEach((other, there) -> {
            here.isOutdated |= other.replaces(origin, flaws);
            if (origin.replaces(other, flaws)) {
                there.isOutdated = true;
                closeIdle(there);
            }
        });
        while (!here.newestFirst.isEmpty()) {
            Idle idle = here.newestFirst.pop();
            idle.eviction().ifPresent(task -> task.cancel(false));
            if (losesRaceWithUnreadBytes(idle.connection()) || idle.connection().isQuiet()) {
                return CompletableFuture.completedFuture(new Place(Optional.of(idle.connection())));
            }
            idle.connection().close();
            here.connections--;
        }
        if (here.connections < limit()) {
            here.connections++;
            return CompletableFuture.completedFuture(new Place(Optional.empty()));
        }
        CompletableFuture<Place> later = new CompletableFuture<>();
        here.waiting.add(later);
        return later;
    }

    /** Imitates a stack whose background reader notices unread bytes in time in nine cases out of ten. */
    private boolean losesRaceWithUnreadBytes(Connection connection) {
        return flaws.has(Flaw.SOMETIMES_OVERLOOKS_BYTES_IF_THE_ROUTE_HAS_AN_ADDRESS)
                && connection.origin().address(flaws).isPresent()
                && connection.hasUnreadBytes()
                && ++races % 10 == 0;
    }

    /** Releases an unused slot. */
    void giveBack(Origin origin, Place place) {
        place.idle().ifPresentOrElse(this::giveBack, () -> giveUp(origin));
    }

    /** Returns a reusable connection to the pool. */
    void giveBack(Connection connection) {
        pass(connection.origin(), new Place(Optional.of(connection)), here -> keep(here, connection));
    }

    /** Releases a slot whose connection was closed or never opened. */
    void giveUp(Origin origin) {
        pass(origin, new Place(Optional.empty()), here -> here.connections--);
    }

    private void pass(Origin origin, Place place, Consumer<PerOrigin> ifNoneWaits) {
        Optional<CompletableFuture<Place>> next;
        do {
            next = nextWaiting(origin, ifNoneWaits);
        } while (next.isPresent() && !next.get().complete(place));
    }

    private synchronized Optional<CompletableFuture<Place>> nextWaiting(
            Origin origin, Consumer<PerOrigin> ifNoneWaits) {
        PerOrigin here = at(origin);
        Optional<CompletableFuture<Place>> next = Optional.ofNullable(here.waiting.poll());
        if (next.isEmpty()) {
            ifNoneWaits.accept(here);
        }
        return next;
    }

    private void keep(PerOrigin here, Connection connection) {
        if (here.isOutdated || (closed && !flaws.has(Flaw.KEEPS_CONNECTIONS_AFTER_CLOSE))) {
            connection.close();
            here.connections--;
            return;
        }
        Optional<ScheduledFuture<?>> eviction = Optional.empty();
        long idleNanos = config.connectionIdleTimeout().toNanos();
        if (idleNanos > 0 && !closed && !flaws.has(Flaw.NEVER_EVICTS)) {
            eviction = Optional.of(timer.schedule(() -> evict(here, connection), idleNanos, TimeUnit.NANOSECONDS));
        }
        here.newestFirst.push(new Idle(connection, eviction));
    }

    private synchronized void evict(PerOrigin here, Connection connection) {
        if (here.newestFirst.removeIf(idle -> idle.connection() == connection)) {
            connection.close();
            here.connections--;
        }
    }

    synchronized void close() {
        closed = true;
        if (flaws.has(Flaw.KEEPS_CONNECTIONS_AFTER_CLOSE)) {
            return;
        }
        origins.values().forEach(Pool::closeIdle);
    }

    private static void closeIdle(PerOrigin here) {
        here.newestFirst.forEach(idle -> idle.connection().close());
        here.connections -= here.newestFirst.size();
        here.newestFirst.clear();
    }

    private PerOrigin at(Origin origin) {
        return origins.computeIfAbsent(origin, _ -> new PerOrigin());
    }

    private int limit() {
        if (flaws.has(Flaw.HAS_A_LIMIT_OF_ITS_OWN)) {
            return Math.min(config.maxConnectionsPerEndpoint(), 64);
        }
        return flaws.has(Flaw.IGNORES_THE_LIMIT) ? Integer.MAX_VALUE : config.maxConnectionsPerEndpoint();
    }
}
