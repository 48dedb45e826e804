package dev.pinwheel.etcd.internal.v3.hold;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.provider.QueueRules.OwnKey;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Watches a contender's own key, and reports when it is deleted or detached from its lease. Thread-safe. */
final class OwnKeyWatch {
    /**
     * The delay before a holder starts watching its key. Most locks are released sooner and need no watch, because the
     * release shows whether the key was still there.
     */
    private static final Duration SHORT_HOLD = Duration.ofMillis(50);

    /**
     * The delay before a waiter starts watching its key. Shorter waits need no watch, because rechecking the queue also
     * verifies the key.
     */
    private static final Duration SHORT_WAIT = Duration.ofMillis(500);

    private final Queues queues;
    private final OwnKey own;
    private final Mailbox mailbox = new Mailbox(this::onInternalError);
    private final CompletableFuture<String> loss = new CompletableFuture<>();

    // Only the mailbox's tasks use the fields below.
    private final KeyWatch watch;
    private Timer.Task start = Timer.Task.NEVER;
    private boolean hasStarted;
    private boolean isStopped;

    OwnKeyWatch(Queues queues, OwnKey own) {
        this.queues = queues;
        this.own = own;
        this.watch = new KeyWatch(
                queues.services().lease(),
                queues.watched(KeyRange.key(own.key())),
                false,
                this::needsRead,
                mailbox,
                this::readIfDue);
    }

    OwnKey own() {
        return own;
    }

    /** Completes with the reason when the key is lost. Fails after an internal error of this watch. */
    CompletableFuture<String> loss() {
        return loss;
    }

    /** Watches the key from a revision at which it was intact. The watch begins after {@link #SHORT_WAIT}. */
    void watchAsWaiter(long revision) {
        mailbox.execute(() -> watchSoon(SHORT_WAIT, revision));
    }

    /** Watches the key from a revision at which it was intact. The watch begins after {@link #SHORT_HOLD}. */
    void watchAsHolder(long revision) {
        mailbox.execute(() -> watchSoon(SHORT_HOLD, revision));
    }

    void stop() {
        mailbox.execute(() -> {
            isStopped = true;
            start.cancel();
            watch.stop();
        });
    }

    private void watchSoon(Duration delay, long revision) {
        Runnable follow = () -> {
            hasStarted = true;
            watch.onKeySeen(new WatchPosition(ApiVersion.V3, "", revision));
        };
        start.cancel();
        if (hasStarted) {
            follow.run();
        } else {
            start = queues.calls().timer().after(delay, () -> unlessStopped(follow));
        }
    }

    /** Checks an event for the loss of the key. Always returns false, because a read would show nothing more. */
    private boolean needsRead(WatchEvent event) {
        check(event instanceof WatchEvent.Put put ? Optional.of(put.entry()) : Optional.empty());
        return false;
    }

    private void readIfDue() {
        if (!isStopped && watch.beginRead()) {
            Futures.whenDone(
                    queues.calls().startInBackground(queues.operations().get(Get.key(own.key()))),
                    (found, failure) -> unlessStopped(() -> {
                        if (failure == null) {
                            watch.onKeySeen(found.position());
                            check(found.first());
                        } else {
                            watch.onFailure();
                        }
                    }));
        }
    }

    private void check(Optional<KeyValue> entry) {
        if (entry.filter(own::isIntact).isEmpty()) {
            boolean isSameKey = entry.isPresent() && entry.get().createRevision() == own.created();
            loss.complete(isSameKey ? "its key was overwritten and detached from its lease" : "its key was deleted");
        }
    }

    private void unlessStopped(Runnable task) {
        mailbox.execute(() -> {
            if (!isStopped) {
                task.run();
            }
        });
    }

    private void onInternalError(Throwable thrown) {
        loss.completeExceptionally(
                WorkFailures.internalError("watch on " + Bytes.utf8(own.key()), thrown, Outcome.NOT_APPLIED));
        Futures.log(thrown);
    }
}
