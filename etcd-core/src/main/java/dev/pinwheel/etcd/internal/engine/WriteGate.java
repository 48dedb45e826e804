package dev.pinwheel.etcd.internal.engine;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets the writes of a client wait for reads that must not see them. A watch from now on begins with such a read. A
 * write that waits still ends at its deadline, or when it is cancelled. Thread-safe.
 */
public final class WriteGate {
    private final AtomicReference<CompletableFuture<?>> reads =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    /** Holds back the writes that begin from now on, until the read has ended in any way. */
    public void closeUntil(CompletableFuture<?> read) {
        reads.updateAndGet(earlier -> earlier.isDone() ? read : CompletableFuture.allOf(earlier, read));
    }

    /** Returns a permit that a write gets only after the reads that are running now. */
    CallLimit.Permit before(CallLimit.Permit permit) {
        CompletableFuture<?> running = requireNonNull(reads.get());
        return running.isDone() ? permit : new AfterReads(running, permit);
    }

    private static final class AfterReads implements CallLimit.Permit {
        private final CompletableFuture<?> reads;
        private final CallLimit.Permit permit;
        private final AtomicBoolean isWaiting = new AtomicBoolean();

        AfterReads(CompletableFuture<?> reads, CallLimit.Permit permit) {
            this.reads = reads;
            this.permit = permit;
        }

        @Override
        public void acquire(Runnable now, Runnable later) {
            isWaiting.set(true);
            Futures.whenDone(reads, (done, failure) -> {
                if (isWaiting.getAndSet(false)) {
                    permit.acquire(later, later);
                }
            });
        }

        @Override
        public boolean stopWaiting() {
            return isWaiting.getAndSet(false) || permit.stopWaiting();
        }

        @Override
        public void release() {
            permit.release();
        }
    }
}
