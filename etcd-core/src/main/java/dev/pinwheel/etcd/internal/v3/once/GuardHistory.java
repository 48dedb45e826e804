package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.FirstChange;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Found;
import dev.pinwheel.etcd.internal.v3.once.GuardObservation.Plain;
import dev.pinwheel.etcd.internal.v3.watch.Watches;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds out whether a write was applied, after its guard key has disappeared. Searches etcd's history for the guard's
 * first change after the last revision that the client knows.
 */
final class GuardHistory implements Source.Listener<WatchEvent> {
    private static final KvOperations OPERATIONS = KvOperations.of("");

    /**
     * How often to check whether the cluster was restored from a backup. A restore can erase the guard's change from
     * the history, and the watch that waits for this change may not notice.
     */
    private static final Duration RESTORE_CHECK_INTERVAL = Duration.ofSeconds(2);

    private final Calls calls;
    private final String guard;
    private final long revision;
    private final CompletableFuture<RequestResult> answer = new CompletableFuture<>();
    private volatile long version; // The guard's version at the known revision.

    private GuardHistory(Calls calls, String guard, long revision) {
        this.calls = calls;
        this.guard = guard;
        this.revision = revision;
    }

    /** Starts the search. Cancel the future to stop it. The future fails only if the client's own code throws. */
    static CompletableFuture<RequestResult> read(Calls calls, Watches watches, String guard, long revision) {
        GuardHistory history = new GuardHistory(calls, guard, revision);
        history.ifInHistory(entry -> history.watch(watches, entry.version()));
        return history.answer;
    }

    private void ifInHistory(Consumer<KeyValue> then) {
        get(
                Get.key(guard).atRevision(revision),
                found -> known(found).ifPresentOrElse(then, this::endAsRestoredOrCopied));
    }

    private void checkLater() {
        calls.timer()
                .after(RESTORE_CHECK_INTERVAL, () -> Futures.guard(this::checkStillLost, answer::completeExceptionally))
                .cancelWhenDone(answer);
    }

    private void checkStillLost() {
        get(Get.key(guard), found -> {
            long now = found.header().revision();
            Optional<KeyValue> back = known(found);
            if (now < revision) {
                endAsRestoredOrCopied();
            } else if (back.isPresent()) {
                end(new Found(now, revision, GuardMark.of(back.get().valueBytes())));
            } else {
                ifInHistory(_ -> checkLater());
            }
        });
    }

    private Optional<KeyValue> known(Get.Result found) {
        return found.first().filter(entry -> entry.modRevision() == revision);
    }

    private void get(Get get, Consumer<Get.Result> then) {
        Futures.whenDone(
                calls.start(OPERATIONS.get(get)),
                (found, failure) -> {
                    if (failure != null) {
                        end(isMissing(failure) ? Plain.COMPACTED : Plain.UNANSWERED);
                    } else if (!answer.isDone()) {
                        then.accept(found);
                    }
                },
                answer::completeExceptionally);
    }

    /**
     * Returns whether the guard's revision is no longer available. That revision once existed, so a "future revision"
     * error means that the cluster was restored from a backup, or is a different cluster.
     */
    private static boolean isMissing(Throwable failure) {
        return Refusals.is(failure, Reason.COMPACTED) || Refusals.isFutureRevision(failure);
    }

    private void watch(Watches watches, long knownVersion) {
        version = knownVersion;
        Source watch = watches.open(OPERATIONS.watched(KeyRange.key(guard), calls), WatchOptions.after(revision), this);
        Futures.whenDone(answer, (_, _) -> watch.cancel());
        watch.request(1);
        checkLater();
    }

    /**
     * Ends the search in a cluster that lacks the guard's history. The write is treated as not applied there, unless a
     * tool copied the guard, and so may also have copied the write (K7.4).
     */
    private void endAsRestoredOrCopied() {
        Consumer<Get.Result> decide =
                found -> end(found.first().filter(OnceRequests::isCopy).isPresent() ? Plain.COPIED : Plain.RESTORED);
        Futures.guard(() -> get(Get.key(guard), decide), answer::completeExceptionally);
    }

    private void end(GuardObservation found) {
        answer.complete(RequestResult.of(found));
    }

    @Override
    public void event(WatchEvent event) {
        if (!(event instanceof WatchEvent.Put put)) {
            end(new FirstChange(event.position().revision(), GuardMark.MISSING));
        } else if (put.entry().version() == version + 1) {
            end(new FirstChange(
                    put.entry().modRevision(), GuardMark.of(put.entry().valueBytes())));
        } else {
            // The unexpected version comes from a delayed copy of an earlier write, which can be applied only after a
            // restore.
            endAsRestoredOrCopied();
        }
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        if (reason.get() instanceof WatchGapException gap) {
            onGap(gap);
        } else {
            end(Plain.UNANSWERED);
        }
    }

    /**
     * Handles a gap in the guard's watch. A restore causes a gap, and may change the cluster ID, even if the backup
     * contains the write. If the cluster has reached the guard's revision, the result is therefore {@code UNANSWERED},
     * which makes the write search the history again.
     */
    private void onGap(WatchGapException gap) {
        if (gap.reason() == GapReason.HISTORY_CLEARED) {
            end(Plain.COMPACTED);
        } else if (gap.position().revision() < revision) {
            endAsRestoredOrCopied();
        } else {
            end(Plain.UNANSWERED);
        }
    }
}
