package dev.pinwheel.etcd.internal.v3.lock;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.lease.LeasePool;
import dev.pinwheel.etcd.internal.v3.lease.LeaseUse;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Does what a {@link Contender} decides, until it is first in its queue. Leaves no key and no lease behind if that does
 * not happen (L5). Thread-safe.
 *
 * <p>An outage does not end the wait, unless no member has ever answered the client: then the endpoints may be wrong.
 */
final class Acquisition {
    /** Some versions of etcd lose an event after a compaction, so a contender also looks by itself. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Queues queues;
    private final LockQueue queue;
    private final Bytes value;
    private final Duration ttl;
    private final Optional<WaitLimit> limit;
    private final Optional<Caller> waiting;
    private final CompletableFuture<Optional<HeldPlace>> result = new CompletableFuture<>();
    private final Mailbox steps = new Mailbox(this::onInternalError);
    private final Retries retries;

    // Only the steps use the fields below.
    private Contender state;
    private @Nullable LeaseUse lease;
    private @Nullable CompletableFuture<Void> ownDeletion;
    private @Nullable CompletableFuture<?> running; // The current task. The results of earlier ones are dropped.
    private boolean hasHadLease;
    private Timer.Task timeout = Timer.Task.NEVER;

    private Acquisition(
            Queues queues,
            LockQueue queue,
            Bytes value,
            Duration ttl,
            Optional<Duration> atMost,
            Optional<Caller> waiting) {
        this.waiting = waiting;
        this.queues = queues;
        this.queue = queue;
        this.value = value;
        this.ttl = ttl;
        this.limit = atMost.map(time -> new WaitLimit(Deadline.in(queues.calls().runtime(), time)));
        this.state = atMost.filter(Duration::isZero).isPresent() ? Contender.once() : Contender.waiting();
        this.retries = new Retries("acquiring the " + queue, queues.calls());
    }

    /**
     * Enters a queue.
     *
     * @param atMost how long to wait for others; empty for as long as it takes
     * @param waiting the thread of a blocking call. With an idle lease, it sends the entry itself
     * @return empty if the time is up. Cancelling it leaves the queue
     */
    static CompletableFuture<Optional<HeldPlace>> start(
            Queues queues,
            LockQueue queue,
            Bytes value,
            Duration ttl,
            Optional<Duration> atMost,
            Optional<Caller> waiting) {
        Acquisition acquisition = new Acquisition(queues, queue, value, ttl, atMost, waiting);
        CompletableFuture<Optional<HeldPlace>> result = acquisition.result;
        queues.services().open().waitsUntil(result);
        Futures.whenDone(result, (held, failure) -> {
            if (result.isCancelled()) {
                acquisition.steps.execute(acquisition::leave);
            }
        });
        acquisition.steps.execute(() -> {
            atMost.ifPresent(acquisition::limit);
            acquisition.act();
        });
        return result;
    }

    private void limit(Duration atMost) {
        retries.logNothing();
        Timer timer = queues.calls().timer();
        timer.after(atMost, () -> steps.execute(() -> advance(state.timeUp()))).cancelWhenDone(result);
    }

    private void advance(Contender next) {
        if (!state.hasEnded() && !result.isDone()) {
            boolean isNewTask = !next.task().equals(state.task());
            state = next;
            if (isNewTask) {
                stopTask();
                act();
            }
        }
    }

    private void act() {
        Contender.Task task = state.task();
        if (task instanceof Contender.Peek) {
            request(queues.isTaken(queue), isTaken -> state.peeked(isTaken));
        } else if (task instanceof Contender.Grant) {
            leave();
            request(takeLease(), this::granted);
        } else if (task instanceof Contender.Enter) {
            request(queues.write(queue, lease(), value, waiting), this::arrived);
        } else if (task instanceof Contender.Look) {
            request(queues.look(queue, lease().id(), state.entered()), this::arrived);
        } else if (task instanceof Contender.Wait wait) {
            sleep(deletionOf(wait.place()), MAX_WAIT);
        } else if (task instanceof Contender.Pause pause) {
            Duration time = retries.pauseAfter(pause.failure());
            sleep(new CompletableFuture<>(), time);
        } else if (task instanceof Contender.Fail fail) {
            fail(fail.failure());
        } else if (task instanceof Contender.GiveUp) {
            end(isGone -> result.complete(Optional.empty()));
        } else {
            hold();
        }
    }

    /** What has ended the first lease may have ended all idle ones. */
    private CompletableFuture<LeaseUse> takeLease() {
        LeasePool pool = queues.leases().pool();
        return queue.kind() == LockQueue.Kind.LOCK && !hasHadLease
                ? pool.take(queues.calls(), ttl)
                : pool.takeNew(queues.calls(), ttl);
    }

    private CompletableFuture<Void> deletionOf(QueuePlace.Behind place) {
        return PredecessorWatch.deletionIn(
                queues, KeyRange.key(place.predecessor().keyBytes()), place.revision());
    }

    private void hold() {
        CompletableFuture<Void> deletion = requireNonNull(ownDeletion, "set with the place");
        if (!result.complete(Optional.of(HeldPlace.of(queue, lease(), state.entered(), deletion)))) {
            leave();
        }
    }

    private <T> void request(CompletableFuture<T> sent, Function<T, Contender> next) {
        run(sent, next);
        limit.flatMap(times -> times.forRequest(queues.calls())).ifPresent(time -> failAfter(time, sent));
    }

    private void failAfter(Duration time, CompletableFuture<?> sent) {
        Runnable late = () -> {
            if (running == sent) {
                advance(state.failed(unanswered(time), false));
            }
        };
        timeout = queues.calls().timer().after(time, () -> steps.execute(late));
    }

    private DeadlineExceededException unanswered(Duration time) {
        return new DeadlineExceededException(
                "the time to acquire the " + queue + " is up, and no member has answered for " + time.toMillis()
                        + " ms; if the members are slow, give more time, or a longer responseTimeout",
                state.outcome());
    }

    private void sleep(CompletableFuture<Void> end, Duration atMost) {
        run(end, done -> state.woken());
        timeout = queues.leases().after(atMost, () -> end.complete(null));
    }

    private <T> void run(CompletableFuture<T> task, Function<T, Contender> next) {
        running = task;
        Futures.whenDone(
                task,
                (found, failure) -> steps.execute(() -> {
                    if (running == task) {
                        advance(failure == null ? next.apply(found) : failed(failure));
                    } else if (found instanceof LeaseUse unused) {
                        unused.discard();
                    }
                }));
    }

    /** Waits until an outage is over, or a full disk has space again: a contender waits as long as it takes. */
    private Contender failed(Throwable failure) {
        if (lease != null) {
            lease.retire();
        }
        return Refusals.is(failure, Reason.LEASE_NOT_FOUND)
                ? lostPlace()
                : state.failed(failure, queues.calls().isOutage(failure) || Refusals.is(failure, Reason.OUT_OF_SPACE));
    }

    private Contender lostPlace() {
        boolean wasIdle = lease != null && lease.isReused() && state.task() instanceof Contender.Enter;
        return wasIdle ? state.gotEndedLease() : state.lostPlace(queue);
    }

    private Contender granted(LeaseUse granted) {
        if (queue.kind() == LockQueue.Kind.ELECTION) {
            granted.retire(); // A leader writes its key again and again, and stays for long.
        }
        hasHadLease = true;
        lease = granted;
        follow(granted.loss(), granted);
        return state.granted();
    }

    private Contender arrived(QueuePlace place) {
        retries.succeeded();
        if (ownDeletion == null && place instanceof QueuePlace.Entered own) {
            String key = queue.keyOf(lease().id());
            lease().hasKey(queues.namespace() + key, own.entered());
            ownDeletion = queues.deletion(key, own.entered(), own.revision());
            follow(ownDeletion, lease());
        }
        return state.arrived(place, queue);
    }

    private void follow(CompletableFuture<?> loss, LeaseUse contender) {
        Futures.whenDone(
                loss,
                (lost, failure) -> steps.execute(() -> {
                    if (lease == contender) {
                        advance(failure == null ? lostPlace() : state.failed(failure, false));
                    }
                }));
    }

    private void fail(Throwable failure) {
        Consumer<Boolean> last = isGone -> result.completeExceptionally(
                state.mayHaveKey() && !isGone && failure instanceof EtcdException
                        ? WorkFailures.unknown(failure)
                        : failure);
        if (queues.calls().isOutage(failure)) {
            leave(); // The revocation would not be answered either.
            last.accept(false);
        } else {
            end(last);
        }
    }

    /** Leaves the queue, and then tells whether etcd has confirmed that. */
    private void end(Consumer<Boolean> last) {
        Calls within = limit.map(times -> times.forLeaving(queues.calls())).orElse(queues.calls());
        CompletableFuture<Boolean> left =
                lease == null ? CompletableFuture.completedFuture(false) : lease.revoke(within);
        leave();
        Futures.whenDone(left, (isGone, failure) -> steps.execute(() -> last.accept(failure == null && isGone)));
    }

    private void onInternalError(Throwable thrown) {
        if (result.completeExceptionally(
                WorkFailures.internalError("acquiring the " + queue, thrown, state.outcome()))) {
            leave();
        } else {
            Futures.log(thrown);
        }
    }

    /** Leaves the queue in the background. */
    private void leave() {
        if (lease != null) {
            lease.discard();
            lease = null;
        }
        if (ownDeletion != null) {
            ownDeletion.cancel(false);
            ownDeletion = null;
        }
        stopTask();
    }

    private void stopTask() {
        timeout.cancel();
        if (running != null) {
            running.cancel(false);
            running = null;
        }
    }

    private LeaseUse lease() {
        return requireNonNull(lease, "granted before the contender enters");
    }
}
