package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** The faults of one cluster, in the order in which tests injected them. Thread-safe. */
public final class ActiveFaults {
    private final List<ActiveFault> faults = new CopyOnWriteArrayList<>();
    private final StalledConnections stalled = new StalledConnections();
    private final Runnable onChange;

    /** Calls {@code onChange} after a test has injected or cancelled a fault. */
    public ActiveFaults(Runnable onChange) {
        this.onChange = onChange;
    }

    public Injection add(FaultTarget target, Fault fault) {
        ActiveFault added = new ActiveFault(target, fault, this::cancel);
        faults.add(added);
        onChange.run();
        return added;
    }

    /** Cancels all faults. */
    public void clear() {
        List<ActiveFault> all = List.copyOf(faults);
        all.forEach(ActiveFault::end);
        faults.removeAll(all);
        stalled.resetAll();
        onChange.run();
    }

    public boolean isEmpty() {
        return faults.isEmpty();
    }

    /** Returns the first fault that applies to a request. Decodes the request only if there are faults. */
    public Optional<FaultHit> hit(RequestRecord record) {
        return hit(record, _ -> true);
    }

    /** Like {@link #hit(RequestRecord)}, but skips the faults that {@code fits} rejects. */
    public Optional<FaultHit> hit(RequestRecord record, Predicate<Fault> fits) {
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        ReceivedRequest received = record.request();
        return hit(fault -> !(fault.fault() instanceof Fault.OfConnection)
                && (received.isGrpc() || !(fault.fault() instanceof Fault.OfGrpc))
                && (!record.isProbe() || fault.target().count().isEmpty())
                && fault.target().includes(received)
                && fits.test(fault.fault()));
    }

    /** Returns whether a new connection to {@code member} must be reset, and counts a hit if so. */
    public boolean resetsConnection(String member) {
        return hit(fault -> fault.fault() instanceof Fault.ResetOnConnect
                        && fault.target().includes(member))
                .isPresent();
    }

    /** Returns whether a fault makes a member refuse connections. */
    public boolean refusesConnections(String member) {
        return faults.stream()
                .anyMatch(fault ->
                        fault.fault() instanceof Fault.Refuse && fault.target().includes(member));
    }

    private void cancel(ActiveFault fault) {
        fault.end();
        faults.remove(fault);
        stalled.reset(fault);
        onChange.run();
    }

    private Optional<FaultHit> hit(Predicate<ActiveFault> applies) {
        long resets = stalled.resets();
        Optional<ActiveFault> first =
                faults.stream().filter(applies).filter(ActiveFault::hit).findFirst();
        first.filter(ActiveFault::isUsedUp).ifPresent(faults::remove);
        return first.map(fault -> new FaultHit(fault, stalled, resets));
    }
}
