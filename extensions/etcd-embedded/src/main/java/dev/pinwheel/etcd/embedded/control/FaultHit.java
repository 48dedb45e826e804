package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;

/** A fault that applies to one request. */
public final class FaultHit {
    private final ActiveFault fault;
    private final StalledConnections stalled;
    private final long resetsBefore;

    FaultHit(ActiveFault fault, StalledConnections stalled, long resetsBefore) {
        this.fault = fault;
        this.stalled = stalled;
        this.resetsBefore = resetsBefore;
    }

    public Fault fault() {
        return fault.fault();
    }

    /** Sends no response, and keeps the connection open until the client closes it or the test cancels the fault. */
    public void stall(ServerExchange exchange) {
        stalled.add(fault, resetsBefore, exchange);
    }

    /**
     * Keeps a gRPC call open until the test cancels the fault, which runs {@code reset}. Returns a cleanup action to
     * run if the call ends first.
     */
    public Runnable stall(Runnable reset) {
        return stalled.add(fault, resetsBefore, reset);
    }
}
