package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the revision of the store. Watches that ask at the same time, such as after a failover, share a read.
 * Thread-safe.
 */
final class RevisionReads {
    private final AtomicReference<@Nullable CompletableFuture<RangeRead>> running = new AtomicReference<>();

    /** Starts a read, or waits for the one that is running. */
    CompletableFuture<RangeRead> start(RangeReader reader) {
        CompletableFuture<RangeRead> mine = new CompletableFuture<>();
        CompletableFuture<RangeRead> shared = running.compareAndExchange(null, mine);
        if (shared != null) {
            return shared.exceptionallyCompose(failure -> afterFailure(failure, reader));
        }
        Futures.whenDone(CompletableFuture.completedFuture(false).thenCompose(reader::start), (found, failure) -> {
            // This must also run if reader.start has thrown. Otherwise later reads would wait for ever.
            running.set(null);
            Futures.complete(mine, found, failure);
        });
        return mine.copy();
    }

    /**
     * Retries a refused shared read with this watch's own range. The shared read has used another watch's range, which
     * the user may have no permission to read.
     */
    private static CompletableFuture<RangeRead> afterFailure(Throwable failure, RangeReader reader) {
        return failure instanceof RefusedException ? reader.start(false) : CompletableFuture.failedFuture(failure);
    }
}
