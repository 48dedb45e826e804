package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** An injected fault, with its target and hit count. Thread-safe. */
final class ActiveFault implements Injection {
    private final FaultTarget target;
    private final Fault fault;
    private final Consumer<ActiveFault> onCancel;
    private OptionalInt remaining;
    private int hits;
    private boolean cancelled;

    ActiveFault(FaultTarget target, Fault fault, Consumer<ActiveFault> onCancel) {
        this.target = target;
        this.fault = fault;
        this.onCancel = onCancel;
        this.remaining = target.count();
    }

    FaultTarget target() {
        return target;
    }

    Fault fault() {
        return fault;
    }

    /** Counts one hit, and returns false if the fault has been used up. */
    synchronized boolean hit() {
        if (isUsedUp()) {
            return false;
        }
        hits++;
        if (remaining.isPresent()) {
            remaining = OptionalInt.of(remaining.getAsInt() - 1);
        }
        return true;
    }

    synchronized boolean isUsedUp() {
        return remaining.isPresent() && remaining.getAsInt() == 0;
    }

    synchronized boolean isCancelled() {
        return cancelled;
    }

    synchronized void end() {
        cancelled = true;
        remaining = OptionalInt.of(0);
    }

    @Override
    public synchronized int hits() {
        return hits;
    }

    @Override
    public synchronized OptionalInt remaining() {
        return remaining;
    }

    @Override
    public void cancel() {
        onCancel.accept(this);
    }

    @Override
    public String toString() {
        return fault + " for " + target.requests() + ", " + hits() + " hits";
    }
}
