package dev.pinwheel.etcd.internal.v3.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Performs the reads for {@link StartCheck}s. The checks that begin while a read is in flight share the next one, which
 * uses their lowest revision: if etcd still has that revision, it has the others too. Thread-safe.
 */
final class StartReads {
    private record Check(RangeReader reader, long revision, CompletableFuture<Get.Result> result) {
        CompletableFuture<Get.Result> read() {
            return Futures.start(() -> reader.requireRevision(revision));
        }
    }

    @GuardedBy("this")
    private final List<Check> waiting = new ArrayList<>();

    @GuardedBy("this")
    private boolean isReading;

    /** Like {@link RangeReader#requireRevision}. The result comes from a read that starts after this call. */
    CompletableFuture<?> require(RangeReader reader, long revision) {
        Check check = new Check(reader, revision, new CompletableFuture<>());
        boolean wasReading;
        synchronized (this) {
            waiting.add(check);
            wasReading = isReading;
            isReading = true;
        }
        if (!wasReading) {
            readNext();
        }
        return check.result();
    }

    private synchronized List<Check> takeWaiting() {
        List<Check> checks =
                waiting.stream().filter(check -> !check.result().isDone()).toList();
        waiting.clear();
        isReading = !checks.isEmpty();
        return checks;
    }

    /** If the shared read fails, the other checks read separately, because their revisions and permissions differ. */
    private void readNext() {
        List<Check> checks = takeWaiting();
        if (checks.isEmpty()) {
            return;
        }
        Check lowest = Collections.min(checks, Comparator.comparingLong(Check::revision));
        Futures.whenDone(lowest.read(), (found, failure) -> {
            readNext();
            Futures.complete(lowest.result(), found, failure);
            for (Check check : checks) {
                if (failure == null) {
                    check.result().complete(found);
                } else if (!check.result().isDone()) {
                    Futures.whenDone(check.read(), (own, thrown) -> Futures.complete(check.result(), own, thrown));
                }
            }
        });
    }
}
