package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Watches the own key of a contender until it is deleted. If the watch ends for another reason, such as a compaction,
 * reads the key and begins again. Thread-safe.
 */
final class KeyDeletion implements Source.Listener<WatchEvent> {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Most holds end sooner, and need no watch: their release shows whether the key was still there. */
    private static final Duration SHORT_HOLD = Duration.ofMillis(50);

    private final LockServices services;
    private final Calls calls;
    private final KvOperations operations;
    private final String key;
    private final long created;
    private final CompletableFuture<Void> deleted = new CompletableFuture<>();

    private KeyDeletion(LockServices services, Calls calls, KvOperations operations, String key, long created) {
        this.services = services;
        this.calls = calls;
        this.operations = operations;
        this.key = key;
        this.created = created;
    }

    /**
     * Returns a future that completes when the key has been deleted. Cancel it to stop watching.
     *
     * @param created the revision at which the key was created: if it has another one, it was deleted meanwhile
     * @param revision at which the key was there
     */
    static CompletableFuture<Void> of(
            LockServices services, Calls calls, KvOperations operations, String key, long created, long revision) {
        KeyDeletion deletion = new KeyDeletion(services, calls, operations, key, created);
        deletion.after(SHORT_HOLD, () -> deletion.watchAfter(revision)).cancelWhenDone(deletion.deleted);
        return deletion.deleted;
    }

    private void watchAfter(long revision) {
        WatchOptions options = WatchOptions.after(revision).withoutPuts();
        Source watch = services.lease().watches().open(operations.watched(KeyRange.key(key), calls), options, this);
        watch.request(1);
        Futures.whenDone(deleted, (done, cancelled) -> watch.cancel());
    }

    @Override
    public void event(WatchEvent deletion) {
        deleted.complete(null);
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        readLater();
    }

    private void readLater() {
        if (!deleted.isDone()) {
            after(PAUSE, this::read);
        }
    }

    private Timer.Task after(Duration pause, Runnable step) {
        return services.lease().environment().timer().after(pause, () -> Futures.guard(step, this::onInternalError));
    }

    private void read() {
        if (deleted.isDone()) {
            return;
        }
        Futures.whenDone(
                calls.startInBackground(operations.get(Get.key(key))),
                (found, failure) -> {
                    if (failure != null) {
                        readLater(); // The timer of a closed client runs nothing.
                    } else if (found.first()
                            .filter(entry -> entry.createRevision() == created)
                            .isEmpty()) {
                        deleted.complete(null);
                    } else {
                        watchAfter(found.revision());
                    }
                },
                this::onInternalError);
    }

    private void onInternalError(Throwable thrown) {
        deleted.completeExceptionally(
                WorkFailures.internalError("the watch of " + Bytes.utf8(key), thrown, Outcome.NOT_APPLIED));
        Futures.log(thrown);
    }
}
