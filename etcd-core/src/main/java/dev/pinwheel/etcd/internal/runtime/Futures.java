package dev.pinwheel.etcd.internal.runtime;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs actions that no caller or further stage follows, and passes on what they throw. */
public final class Futures {

    /** The message of {@link #log}. The simulation detects internal failures by it. */
    public static final String TASK_FAILED = "an internal client task threw an exception";

    private Futures() {}

    /**
     * Runs an action after the end. It gets a failure as it was thrown, without a {@link CompletionException}.
     *
     * @param onFailure gets what the action throws, and has to end the work that waits for the action
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The new stage has no result, and cannot fail.
    public static <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action, Consumer<Throwable> onFailure) {
        future.handle((value, failure) -> {
            guard(() -> action.accept(value, failure == null ? null : unwrapped(failure)), onFailure);
            return null;
        });
    }

    /** Returns the failure of a stage as it was thrown. */
    public static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Starts work. If that throws, the future fails. */
    public static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> work) {
        return CompletableFuture.completedFuture(work).thenCompose(Supplier::get);
    }

    /** Runs an action that no work waits for, or that only hands the result over. What it throws is logged. */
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

    /** Completes a future as another one ends. */
    public static <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
        whenDone(from, (value, failure) -> complete(to, value, failure));
    }

    /** Starts work for all items at once. Returns the results in the same order, when all have ended. */
    public static <A, T> CompletableFuture<List<T>> forAll(List<A> items, Function<A, CompletableFuture<T>> work) {
        List<CompletableFuture<T>> futures = items.stream().map(work).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Completes a future with the failure, or with the value if there is none. */
    public static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    /** Returns the failure of a future as an exception that any method can throw. */
    public static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
    }

    /** Runs a task, and gives the handler whatever it throws: errors, and checked exceptions as Kotlin throws them. */
    public static void guard(Runnable task, Consumer<Throwable> onFailure) {
        try {
            task.run();
        } catch (Throwable thrown) {
            try {
                onFailure.accept(thrown);
            } catch (Throwable ofHandler) {
                log(thrown);
                log(ofHandler);
            }
        }
    }

    /** Logs a failure that has no other receiver. Never throws. */
    public static void log(Throwable thrown) {
        try {
            // Background work ends like this when its client is closed.
            boolean isExpected = ClientClosed.is(thrown);
            System.getLogger("dev.pinwheel.etcd")
                    .log(isExpected ? Level.DEBUG : Level.WARNING, TASK_FAILED, thrown);
        } catch (Throwable ofLogger) {
            // The heap or the stack is full. The caller still has to run its other tasks.
        }
    }
}
