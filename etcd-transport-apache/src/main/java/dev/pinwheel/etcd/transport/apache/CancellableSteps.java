package dev.pinwheel.etcd.transport.apache;

import java.util.ArrayList;
import java.util.List;
import org.apache.hc.core5.concurrent.Cancellable;
import org.apache.hc.core5.concurrent.CancellableDependency;

/**
 * Cancels every step that an exchange has registered.
 *
 * <p>HttpClient's own implementation cancels only the most recently registered step. On a reused connection, that is
 * the completed connection lease rather than the request.
 */
final class CancellableSteps implements CancellableDependency {
    private final List<Cancellable> steps = new ArrayList<>(2);
    private boolean cancelled;

    @Override
    public void setDependency(Cancellable step) {
        synchronized (this) {
            if (!cancelled) {
                steps.add(step);
                return;
            }
        }
        step.cancel();
    }

    @Override
    public synchronized boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean cancel() {
        List<Cancellable> all;
        synchronized (this) {
            if (cancelled) {
                return false;
            }
            cancelled = true;
            all = List.copyOf(steps);
            steps.clear();
        }
        all.forEach(Cancellable::cancel);
        return true;
    }
}
