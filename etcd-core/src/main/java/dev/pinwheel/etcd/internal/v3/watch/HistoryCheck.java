package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.watch.RestoreDetector.Sample;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects a restored cluster by checking whether etcd's history still contains the entry that {@link RestoreDetector}
 * remembers. At most one read is in flight, and watches keep delivering events while it runs. Thread-safe.
 */
final class HistoryCheck {
    private final RestoreDetector restoreDetector;
    private final AtomicBoolean isReading = new AtomicBoolean();

    HistoryCheck(RestoreDetector restoreDetector) {
        this.restoreDetector = restoreDetector;
    }

    /** Starts a read if an entry needs checking. If etcd does not respond, the next call retries. */
    void run() {
        restoreDetector.pendingCheck().ifPresent(sample -> {
            if (!isReading.getAndSet(true)) {
                read(sample);
            }
        });
    }

    private void read(Sample sample) {
        Futures.whenDone(Futures.start(() -> sample.reader().atItsRevision(sample.entry())), (found, failure) -> {
            isReading.set(false);
            if (failure == null) {
                compare(sample, found);
            } else {
                onReadFailed(sample, failure);
            }
        });
    }

    private void compare(Sample sample, Get.Result found) {
        if (found.first().equals(Optional.of(sample.entry()))) {
            restoreDetector.accept(sample);
        } else if (found.header().revision() >= sample.revision()) { // Otherwise the member may be lagging.
            restoreDetector.onMissing(sample, found.position());
        }
    }

    private void onReadFailed(Sample sample, Throwable failure) {
        if (!(failure instanceof EtcdException known)) {
            restoreDetector.forget();
            Futures.log(failure);
        } else if (Refusals.is(known, RefusedException.Reason.COMPACTED)) {
            restoreDetector.accept(sample);
        } else if (WatchExceptions.isFinal(known)) {
            restoreDetector.forget();
        }
    }
}
