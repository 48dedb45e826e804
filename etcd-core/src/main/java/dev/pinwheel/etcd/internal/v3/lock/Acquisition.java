package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import dev.pinwheel.etcd.internal.v3.lease.Retries;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Enters a queue and waits until the contender is first. Leaves no key and no lease behind if that does not happen
 * (L5). Thread-safe.
 *
 * <p>If the lease is lost while the contender waits, it enters again, at the end of the queue. An outage does not end
 * the wait, unless no member has ever answered the client: then the endpoints may be wrong.
 */
final class Acquisition {
    /** Some versions of etcd lose an event after a compaction, so a contender also looks by itself. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

    private final Queues queues;
    private final LockQueue queue;
    private final Bytes value;
    private final Duration ttl;
    private final CompletableFuture<Optional<Holding>> result = new CompletableFuture<>();
    private final SerialExecutor steps = new SerialExecutor(Runnable::run);
    private final Retries retries;

    // Only the steps use the fields below.
    private @Nullable KeptLease lease;
    private long entered; // 0 before the contender is in the queue.
    private CompletableFuture<Void> ownDeletion = new CompletableFuture<>();
    private CompletableFuture<Void> predecessorDeletion = new CompletableFuture<>();
    private CompletableFuture<?> request = new CompletableFuture<>();
    private Timer.Task next = Timer.Task.NEVER;
    private Timer.Task timeLimit = Timer.Task.NEVER;
    private boolean isTimeUp;
    private boolean isWaiting;
    private @Nullable Throwable obstacle; // The failure after which it pauses.

    private Acquisition(Queues queues, LockQueue queue, Bytes value, Duration ttl) {
        this.queues = queues;
        this.queue = queue;
        this.value = value;
        this.ttl = ttl;
        this.retries =
                new Retries("acquiring the " + queue, queues.services().lease().random());
    }

    /**
     * Enters a queue.
     *
     * @param atMost how long to wait for others; empty for as long as it takes
     * @return empty if the time is up. Cancelling it leaves the queue
     */
    static CompletableFuture<Optional<Holding>> start(
            Queues queues, LockQueue queue, Bytes value, Duration ttl, Optional<Duration> atMost) {
        Acquisition acquisition = new Acquisition(queues, queue, value, ttl);
        CompletableFuture<Optional<Holding>> result = acquisition.result;
        queues.services().open().waitsUntil(result);
        Futures.whenDone(result, (held, failure) -> {
            if (result.isCancelled()) {
                acquisition.steps.execute(acquisition::leave);
            }
        });
        acquisition.steps.execute(() -> {
            atMost.ifPresent(acquisition::limit);
            acquisition.begin();
        });
        return result;
    }

    private void limit(Duration atMost) {
        retries.logNothing();
        timeLimit = queues.calls()
                .engine()
                .timer()
                .after(
                        atMost,
                        () -> steps.execute(() -> {
                            isTimeUp = true;
                            if (isWaiting) {
                                giveUp();
                            } else if (obstacle != null) {
                                fail(obstacle);
                            }
                        }));
    }

    private void begin() {
        CompletableFuture<KeptLease> grant = queues.leases().grant(queues.calls(), ttl);
        request = grant;
        Futures.whenDone(
                grant,
                (granted, failure) -> steps.execute(() -> {
                    if (failure != null) {
                        goOnAfter(failure, this::beginUnlessDone);
                    } else if (result.isDone()) {
                        queues.leases().discard(granted);
                    } else {
                        lease = granted;
                        Futures.onSuccess(
                                granted.loss(), done -> steps.execute(() -> ifCurrent(granted, this::beginAgain)));
                        enter(granted);
                    }
                }));
    }

    private void beginUnlessDone() {
        if (!result.isDone()) {
            begin();
        }
    }

    private void beginAgain() {
        leave();
        begin();
    }

    private void enter(KeptLease contender) {
        send(contender, queue.enter(contender.id(), value), () -> enter(contender), queue::entered);
    }

    private void look(KeptLease contender) {
        look(contender, 1);
    }

    private void look(KeptLease contender, int keys) {
        isWaiting = false;
        next.cancel();
        predecessorDeletion.cancel(false);
        long when = entered;
        send(
                contender,
                queue.look(contender.id(), when, keys),
                () -> look(contender, keys),
                found -> queue.looked(found, when, keys));
    }

    private void send(KeptLease contender, Txn txn, Runnable again, Function<Txn.Result, Place> reader) {
        CompletableFuture<Txn.Result> sent = queues.commit(txn);
        request = sent;
        Futures.whenDone(
                sent,
                (found, failure) -> steps.execute(() -> ifCurrent(contender, () -> {
                    if (failure == null) {
                        retries.succeeded();
                        arrived(contender, reader.apply(found));
                    } else if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
                        beginAgain();
                    } else {
                        goOnAfter(failure, () -> ifCurrent(contender, again));
                    }
                })));
    }

    /** Waits until an outage is over, or a full disk has space again: a contender waits as long as it takes. */
    private void goOnAfter(Throwable failure, Runnable step) {
        boolean canPass = queues.calls().isOutage(failure) || Refusals.is(failure, Reason.OUT_OF_SPACE);
        if (isTimeUp || !canPass) {
            fail(failure);
            return;
        }
        obstacle = failure;
        stepAfter(retries.pauseAfter(failure), step);
    }

    private void stepAfter(Duration pause, Runnable step) {
        next = queues.leases()
                .after(
                        pause,
                        () -> steps.execute(() -> {
                            obstacle = null;
                            step.run();
                        }));
    }

    private void ifCurrent(KeptLease contender, Runnable step) {
        if (lease == contender && !result.isDone()) {
            step.run();
        }
    }

    private void arrived(KeptLease contender, Place place) {
        if (place instanceof Place.First first) {
            watchOwnKey(contender, first.entered(), first.revision());
            hold(contender);
        } else if (place instanceof Place.Waiting waiting) {
            watchOwnKey(contender, waiting.entered(), waiting.revision());
            look(contender);
        } else if (place instanceof Place.Behind behind) {
            waitFor(contender, behind);
        } else if (place instanceof Place.Hidden) {
            look(contender, LockQueue.MOST_DATA);
        } else if (place instanceof Place.Blocked blocked) {
            fail(queue.blockedBy(blocked.foreign()));
        } else {
            beginAgain();
        }
    }

    private void watchOwnKey(KeptLease contender, long revision, long now) {
        if (entered == 0) {
            entered = revision;
            ownDeletion = queues.deletion(queue.keyOf(contender.id()), revision, now);
            whenDeleted(ownDeletion, contender, this::beginAgain);
        }
    }

    private void waitFor(KeptLease contender, Place.Behind behind) {
        if (isTimeUp) {
            giveUp();
            return;
        }
        isWaiting = true;
        predecessorDeletion =
                queues.deletion(behind.predecessor().key(), behind.predecessor().createRevision(), behind.revision());
        whenDeleted(predecessorDeletion, contender, () -> look(contender));
        stepAfter(LONGEST_WAIT, () -> ifCurrent(contender, () -> look(contender)));
    }

    private void whenDeleted(CompletableFuture<Void> deletion, KeptLease contender, Runnable then) {
        Futures.onSuccess(deletion, done -> steps.execute(() -> ifCurrent(contender, then)));
    }

    private void hold(KeptLease contender) {
        Holding holding = Holding.of(queue, contender, entered, ownDeletion);
        timeLimit.cancel();
        next.cancel();
        predecessorDeletion.cancel(false);
        if (!result.complete(Optional.of(holding))) {
            leave();
        }
    }

    /** Leaves the queue, and then ends without the lock. */
    private void giveUp() {
        end(() -> result.complete(Optional.empty()));
    }

    private void fail(Throwable failure) {
        end(() -> result.completeExceptionally(failure));
    }

    private void end(Runnable last) {
        timeLimit.cancel();
        KeptLease left = lease;
        stop();
        if (left == null) {
            last.run();
        } else {
            Futures.onSuccess(queues.leases().end(left, queues.calls()), done -> last.run());
        }
    }

    /** Leaves the queue in the background. */
    private void leave() {
        KeptLease left = lease;
        stop();
        if (left != null) {
            queues.leases().discard(left);
        }
    }

    private void stop() {
        lease = null;
        entered = 0;
        isWaiting = false;
        obstacle = null;
        next.cancel();
        request.cancel(false);
        ownDeletion.cancel(false);
        predecessorDeletion.cancel(false);
    }
}
