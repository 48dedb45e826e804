package dev.pinwheel.etcd.internal.observe;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.CallObserver.Observation;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Invokes a client's observers, and logs their exceptions so that they cannot fail a call. Thread-safe. */
public final class Observers {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    private final List<CallObserver> all;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    public Observers(List<CallObserver> all) {
        this.all = all;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Notifies all observers. Returns a composite that ends their observations in reverse order. */
    Observation started(CallObserver.Call call) {
        List<Observation> started = new ArrayList<>(all.size());
        for (CallObserver observer : all) {
            guard(() -> started.add(
                    0,
                    requireNonNull(
                            observer.started(call),
                            "CallObserver.started returned null. Return Observation.NONE instead")));
        }
        return result -> started.forEach(observation -> guard(() -> observation.ended(result)));
    }

    private void guard(Runnable observer) {
        try {
            observer.run();
        } catch (Throwable thrown) {
            Level level = hasWarned.getAndSet(true) ? Level.DEBUG : Level.WARNING;
            LOG.log(
                    level,
                    "a CallObserver failed. Calls are not affected, and further failures will be logged at DEBUG",
                    thrown);
        }
    }
}
