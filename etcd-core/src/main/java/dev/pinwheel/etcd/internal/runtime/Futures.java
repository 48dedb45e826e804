package dev.pinwheel.etcd.internal.runtime;

import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Helpers for futures and fire-and-forget actions that make sure no exception is silently lost. */
public final class Futures {

    /** The message of {@link #log}. The simulation detects internal failures by it. */
    public static final String TASK_FAILED = "an internal client task threw an exception";

    private Futures() {}

    /**
     * Runs an action when the future completes. A failure is passed without its {@link CompletionException} wrapper.
     *
     * @param onFailure receives anything that the action throws, and must fail the work that depends on the action
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The new stage has no result, and cannot fail.
    public static <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action, Consumer<Throwable> onFailure) {
        future.handle((value, failure) -> {
            try { // Not guard(): if allocating its lambda failed, the new stage would swallow the error.
                action.accept(value, failure == null ? null : unwrapped(failure));
            } catch (Throwable thrown) {
                report(thrown, onFailure);
            }
            return null;
        });
    }

    /** Strips the {@link CompletionException} wrapper from a failure, if it has one. */
    public static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Starts work. If that throws, the future fails. */
    public static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> work) {
        return CompletableFuture.completedFuture(work).thenCompose(Supplier::get);
    }

    /**
     * Runs an action when the future completes, and logs anything that it throws. Use this only if no work depends on
     * the action, or if the action just forwards the result.
     */
    public static <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        whenDone(future, action, Futures::log);
    }

    /** Runs an action after a success. */
    public static <T> void onSuccess(CompletableFuture<T> future, Consumer<T> action) {
        whenDone(future, (value, failure) -> {
            if (failure == null) {
                action.accept(value);
            }
        });
    }

    /** Completes {@code to} with the result or failure of {@code from}. */
    public static <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
        whenDone(from, (value, failure) -> complete(to, value, failure));
    }

    /** Starts work for all items concurrently. When all have finished, returns the results in item order. */
    public static <A, T> CompletableFuture<List<T>> forAll(List<A> items, Function<A, CompletableFuture<T>> work) {
        List<CompletableFuture<T>> futures = items.stream().map(work).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Completes a future with the failure, or with the value if there is none. */
    public static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    /** Returns the failure as a {@link RuntimeException}, wrapping it if necessary. */
    public static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
    }

    /**
     * Runs a task and passes anything that it throws to {@code onFailure}. That includes errors and undeclared checked
     * exceptions, which Kotlin code can throw.
     *
     * <p>If {@code onFailure} throws too, both failures are only logged. Where that would break a guarantee, it must
     * record the failure without allocating, and leave the rest to a {@link VitalTask}.
     */
    public static void guard(Runnable task, Consumer<Throwable> onFailure) {
        try {
            task.run();
        } catch (Throwable thrown) {
            report(thrown, onFailure);
        }
    }

    private static void report(Throwable thrown, Consumer<Throwable> onFailure) {
        try {
            onFailure.accept(thrown);
        } catch (Throwable ofHandler) {
            log(thrown);
            log(ofHandler);
        }
    }

    /** Logs a failure that cannot be reported anywhere else. Never throws. */
    public static void log(Throwable thrown) {
        try {
            // Background work is expected to fail once the client is closed.
            boolean isExpected = ClientClosed.is(thrown);
            BackgroundLog.named("dev.pinwheel.etcd").log(isExpected ? Level.DEBUG : Level.WARNING, TASK_FAILED, thrown);
        } catch (Throwable ofLogger) {
            // Logging ran out of heap or stack. Ignore that, so that the caller can still run its other tasks.
        }
    }
}
