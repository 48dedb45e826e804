package dev.pinwheel.etcd.internal.runtime;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Records a failure without allocating, and passes it to a handler that runs as a {@link VitalTask}. Thread-safe. */
public final class VitalFailure {
    private final VitalTask handling;
    private volatile @Nullable Throwable cause;

    public VitalFailure(Timer timer, Executor executor, Consumer<Throwable> handler) {
        this.handling = new VitalTask(timer, executor, () -> handler.accept(requireNonNull(cause)));
    }

    /** Runs the handler on this thread. Retries run on the executor. */
    public void report(Throwable failure) {
        cause = failure;
        handling.run();
    }

    /** Runs the handler on the executor. */
    public void submit(Throwable failure) {
        cause = failure;
        handling.submit();
    }

    public boolean hasOccurred() {
        return cause != null;
    }
}
