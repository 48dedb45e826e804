package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster's revision. Concurrent requests, which are common after a failover, share one read. Thread-safe.
 */
final class RevisionReads {
    private final AtomicReference<@Nullable CompletableFuture<RangeRead>> running = new AtomicReference<>();

    /** Starts a read, or joins the one in flight. */
    CompletableFuture<RangeRead> start(RangeReader reader) {
        CompletableFuture<RangeRead> mine = new CompletableFuture<>();
        CompletableFuture<RangeRead> shared = running.compareAndExchange(null, mine);
        if (shared != null) {
            return shared.exceptionallyCompose(failure -> afterFailure(failure, reader));
        }
        Futures.whenDone(CompletableFuture.completedFuture(false).thenCompose(reader::start), (found, failure) -> {
            // Clear the shared read even if reader.start threw, or later reads would wait forever.
            running.set(null);
            Futures.complete(mine, found, failure);
        });
        return mine.copy();
    }

    /**
     * If etcd rejected the shared read, retries with this watch's own range. The shared read used another watch's
     * range, which the user may not have permission to read.
     */
    private static CompletableFuture<RangeRead> afterFailure(Throwable failure, RangeReader reader) {
        return failure instanceof RefusedException ? reader.start(false) : CompletableFuture.failedFuture(failure);
    }
}
