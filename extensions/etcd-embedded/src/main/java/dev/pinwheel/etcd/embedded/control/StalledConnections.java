package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The connections and gRPC calls that faults keep open without a response. Thread-safe. */
final class StalledConnections {
    /** By the action that resets the connection or call. */
    private final Map<Runnable, ActiveFault> stalled = new ConcurrentHashMap<>();

    private final AtomicLong resets = new AtomicLong();

    /** Returns the number of calls of {@link #resetAll}. */
    long resets() {
        return resets.get();
    }

    /** Keeps a connection open, unless the test has cancelled the fault since it hit the request. */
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

    /** Keeps a call open in the same way. Returns an action for its end. */
    Runnable add(ActiveFault fault, long resetsBefore, Runnable reset) {
        stalled.put(reset, fault);
        resetIfCancelled(fault, resetsBefore, reset);
        return () -> stalled.remove(reset);
    }

    void reset(ActiveFault fault) {
        resetIf(fault::equals);
    }

    /** Resets all connections, including those of faults that are used up. */
    void resetAll() {
        resets.incrementAndGet();
        resetIf(fault -> true);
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
