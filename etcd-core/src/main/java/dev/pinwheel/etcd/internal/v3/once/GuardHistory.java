package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.once.Answer.FirstChange;
import dev.pinwheel.etcd.internal.v3.once.Answer.Plain;
import dev.pinwheel.etcd.internal.v3.watch.Watches;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the first change of a lost guard after the revision that the client knows. */
final class GuardHistory implements Source.Listener<WatchEvent> {
    private static final KvOperations OPERATIONS = KvOperations.of("");

    private final CompletableFuture<Reply> answer = new CompletableFuture<>();

    private GuardHistory() {}

    /** Starts to look. The future fails only if a step throws; cancel it to stop. */
    static CompletableFuture<Reply> read(Calls calls, Watches watches, String guard, long revision) {
        GuardHistory history = new GuardHistory();
        Get known = Get.key(guard).atRevision(revision);
        Futures.whenDone(
                calls.start(OPERATIONS.get(known)),
                (found, failure) -> {
                    if (failure != null) {
                        history.end(isMissing(failure) ? Plain.COMPACTED : Plain.UNANSWERED);
                    } else if (found.first()
                            .filter(entry -> entry.modRevision() == revision)
                            .isEmpty()) {
                        history.end(Plain.RESTORED);
                    } else {
                        history.watch(calls, watches, guard, revision);
                    }
                },
                history.answer::completeExceptionally);
        return history.answer;
    }

    /** The last answer had a later revision. So only another cluster can say that this one is in the future. */
    private static boolean isMissing(Throwable failure) {
        return Refusals.is(failure, Reason.COMPACTED)
                || (Refusals.is(failure, Reason.OTHER)
                        && String.valueOf(failure.getMessage()).contains("required revision is a future revision"));
    }

    private void watch(Calls calls, Watches watches, String guard, long revision) {
        Source watch = watches.open(OPERATIONS.watched(KeyRange.key(guard), calls), WatchOptions.after(revision), this);
        Futures.whenDone(answer, (done, cancelled) -> watch.cancel());
        watch.request(1);
    }

    private void end(Answer found) {
        answer.complete(Reply.of(found));
    }

    @Override
    public void event(WatchEvent event) {
        end(
                event instanceof WatchEvent.Put put
                        ? new FirstChange(
                                put.entry().modRevision(), Mark.of(put.entry().valueBytes()))
                        : new FirstChange(event.position().revision(), Mark.MISSING));
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        if (reason.get() instanceof WatchGapException gap) {
            end(gap.reason() == GapReason.HISTORY_CLEARED ? Plain.COMPACTED : Plain.RESTORED);
        } else {
            end(Plain.UNANSWERED);
        }
    }
}
