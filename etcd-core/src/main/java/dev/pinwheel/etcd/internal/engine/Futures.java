package dev.pinwheel.etcd.internal.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Attaches actions to futures where no further stage follows. */
public final class Futures {

    private Futures() {}

    /** Runs an action after the end. It gets a failure as it was thrown, without a {@link CompletionException}. */
    @SuppressWarnings("FutureReturnValueIgnored") // The new stage has no result, and cannot fail.
    public static <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        future.handle((value, failure) -> {
            try {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                action.accept(value, isWrapped ? failure.getCause() : failure);
            } catch (RuntimeException | Error thrown) {
                // No warning, because background work ends like this when its client is closed.
                System.getLogger(Futures.class.getName()).log(System.Logger.Level.DEBUG, "an action threw", thrown);
            }
            return null;
        });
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

    /** Completes a future with the failure, or with the value if there is none. */
    public static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    /** Waits for the end, whatever the result. An interrupt does not end the wait, so the work must have a limit. */
    public static void awaitEnd(CompletableFuture<?> work) {
        work.handle((value, failure) -> true).join();
    }

    /** Returns the failure of a future as an exception that any method can throw. */
    public static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
    }
}
