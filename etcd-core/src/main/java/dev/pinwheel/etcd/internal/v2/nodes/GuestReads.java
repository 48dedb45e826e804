package dev.pinwheel.etcd.internal.v2.nodes;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.CallFuture;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets a guest read the root of a namespace recursively with either of the patterns "/app/*" and "/app". No path
 * matches both: the first needs a trailing slash, and the second forbids it. Users need no fallback, because etcd
 * allows recursive calls with an exact pattern only for guests.
 */
public final class GuestReads {
    private GuestReads() {}

    /** Returns steps that run {@code read}. If etcd denies it to a guest, they retry it once at {@code exactPath}. */
    public static <T> Steps<T> withFallback(ApiCall<T> read, String exactPath) {
        Request first = read.request();
        if (first.path().equals(exactPath)) {
            return read;
        }
        ApiCall<T> fallback =
                new ApiCall<>(new Request("GET", exactPath, first.query(), null, first.kind()), read.reader());
        return context -> context.hasV2Password() ? read.start(context) : start(read, fallback, context);
    }

    /**
     * Avoids {@link Steps#then}, because an aborted sequence fails with {@code CancellationException}, whereas an
     * aborted read must fail with {@code CallCancelledException}.
     */
    private static <T> CompletableFuture<T> start(ApiCall<T> read, ApiCall<T> fallback, CallContext context) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        CompletableFuture<T> either = read.start(context).exceptionallyCompose(failure -> {
            if (isDenied(failure) && !isCancelled.get()) {
                try {
                    return fallback.start(context);
                } catch (IllegalStateException closed) {
                    failure.addSuppressed(closed);
                }
            }
            return CompletableFuture.failedFuture(failure);
        });
        // Cancelling a derived future aborts the request in flight, and leaves it to report its own failure.
        CallFuture<T> result = new CallFuture<>(
                () -> isCancelled.set(true),
                () -> either.thenApply(value -> value).cancel(true));
        Futures.whenDone(either, result::finish);
        return result;
    }

    private static boolean isDenied(Throwable failure) {
        return failure instanceof KeysException refused && refused.code() == ErrorCode.UNAUTHORIZED;
    }
}
