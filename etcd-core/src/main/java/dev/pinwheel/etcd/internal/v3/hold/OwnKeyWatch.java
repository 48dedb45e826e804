package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.provider.QueueRules.OwnKey;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the key of a contender until it is deleted or leaves its lease. If the watch ends for another reason, such as
 * a compaction, reads the key and begins again. Thread-safe.
 */
final class OwnKeyWatch {
    /** Most holds end sooner, and need no watch: their release shows whether the key was still there. */
    private static final Duration SHORT_HOLD = Duration.ofMillis(50);

    /** Neither does a short wait: the next look shows it. */
    private static final Duration SHORT_WAIT = Duration.ofMillis(500);

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** A watch can miss a restore, and some versions of etcd lose a deletion after a compaction. */
    private static final Duration BETWEEN_READS = Duration.ofSeconds(30);

    private final Queues queues;
    private final OwnKey own;
    private final Mailbox steps = new Mailbox(this::onInternalError);
    private final CompletableFuture<String> loss = new CompletableFuture<>();

    // Only the steps use the fields below.
    private @Nullable Changes watch;
    private Timer.Task next = Timer.Task.NEVER;
    private boolean isHolder;
    private boolean isStopped;

    OwnKeyWatch(Queues queues, OwnKey own) {
        this.queues = queues;
        this.own = own;
    }

    OwnKey own() {
        return own;
    }

    /** Completes with the reason when the key is lost, and fails if that can no longer be noticed. */
    CompletableFuture<String> loss() {
        return loss;
    }

    /** The key was intact at a revision, and the contender waits. It looks at the key by itself from time to time. */
    void waitsAt(long revision) {
        steps.execute(() -> watchSoon(SHORT_WAIT, revision));
    }

    /** The key was intact at a revision, and the contender holds it. */
    void holdsAt(long revision) {
        steps.execute(() -> {
            isHolder = true;
            watchSoon(SHORT_HOLD, revision);
        });
    }

    void stop() {
        steps.execute(() -> {
            isStopped = true;
            next.cancel();
            if (watch != null) {
                watch.source.cancel();
            }
        });
    }

    private void watchSoon(Duration delay, long revision) {
        if (watch == null) {
            after(delay, () -> watchAfter(revision));
        } else {
            watchAfter(revision);
        }
    }

    private void watchAfter(long revision) {
        if (watch == null) {
            watch = new Changes(revision);
        }
        if (isHolder) {
            after(BETWEEN_READS, this::read);
        }
    }

    private void read() {
        Futures.whenDone(
                queues.calls().startInBackground(queues.operations().get(Get.key(own.key()))),
                (found, failure) -> unlessStopped(() -> {
                    if (failure != null) {
                        after(PAUSE, this::read); // The timer of a closed client runs nothing.
                    } else if (isIntact(found.first())) {
                        watchAfter(found.revision());
                    }
                }));
    }

    /** Reports the loss if it is not. */
    private boolean isIntact(Optional<KeyValue> entry) {
        if (entry.filter(own::isIntact).isEmpty()) {
            boolean isSameKey = entry.isPresent() && entry.get().createRevision() == own.created();
            loss.complete(isSameKey ? "its key was overwritten, and has left its lease" : "its key was deleted");
        }
        return !loss.isDone();
    }

    private void after(Duration pause, Runnable step) {
        next.cancel();
        if (!isStopped) {
            next = queues.calls().timer().after(pause, () -> unlessStopped(step));
        }
    }

    private void unlessStopped(Runnable step) {
        steps.execute(() -> {
            if (!isStopped) {
                step.run();
            }
        });
    }

    private void onInternalError(Throwable thrown) {
        loss.completeExceptionally(
                WorkFailures.internalError("the watch of " + Bytes.utf8(own.key()), thrown, Outcome.NOT_APPLIED));
        Futures.log(thrown);
    }

    private final class Changes implements Source.Listener<WatchEvent> {
        private final Source source;

        Changes(long revision) {
            source = queues.watches().open(queues.watched(KeyRange.key(own.key())), WatchOptions.after(revision), this);
            source.request(1);
        }

        @Override
        public void event(WatchEvent event) {
            unlessStopped(() -> {
                if (isIntact(event instanceof WatchEvent.Put put ? Optional.of(put.entry()) : Optional.empty())) {
                    source.request(1);
                }
            });
        }

        @Override
        public void ended(Supplier<RuntimeException> reason) {
            unlessStopped(() -> {
                watch = null;
                after(PAUSE, OwnKeyWatch.this::read);
            });
        }
    }
}
