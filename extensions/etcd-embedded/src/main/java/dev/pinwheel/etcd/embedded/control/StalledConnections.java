package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The connections and gRPC calls that faults keep open without a response. Thread-safe. */
final class StalledConnections {
    /** Maps the action that resets each connection or call to the fault that stalled it. */
    private final Map<Runnable, ActiveFault> stalled = new ConcurrentHashMap<>();

    private final AtomicLong resets = new AtomicLong();

    /** Returns how many times {@link #resetAll} has been called. */
    long resets() {
        return resets.get();
    }

    /** Tracks a stalled connection. Resets it immediately if the fault was cancelled after it matched the request. */
    void add(ActiveFault fault, long resetsBefore, ServerExchange exchange) {
        ServerConnection connection = exchange.connection();
        Runnable reset = connection::reset;
        stalled.put(reset, fault);
        exchange.onClientGone(() -> {
            stalled.remove(reset);
            if (!exchange.sharesConnection()) {
                connection.close();
            }
        });
        resetIfCancelled(fault, resetsBefore, reset);
    }

    /**
     * Tracks a stalled gRPC call, or resets it if the fault is already cancelled. Returns a cleanup action to run when
     * the call ends.
     */
    Runnable add(ActiveFault fault, long resetsBefore, Runnable reset) {
        stalled.put(reset, fault);
        resetIfCancelled(fault, resetsBefore, reset);
        return () -> stalled.remove(reset);
    }

    void reset(ActiveFault fault) {
        resetIf(fault::equals);
    }

    /** Resets all stalled connections and calls, even if the fault that stalled them is used up. */
    void resetAll() {
        resets.incrementAndGet();
        resetIf(_ -> true);
    }

    private void resetIfCancelled(ActiveFault fault, long resetsBefore, Runnable reset) {
        if (fault.isCancelled() || resets.get() != resetsBefore) {
            stalled.remove(reset);
            reset.run();
        }
    }

    private void resetIf(Predicate<ActiveFault> condition) {
        stalled.forEach((reset, fault) -> {
            if (condition.test(fault)) {
                stalled.remove(reset);
                reset.run();
            }
        });
    }
}
