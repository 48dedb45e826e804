package dev.pinwheel.etcd.internal.v3.hold;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.provider.QueueRules;
import dev.pinwheel.etcd.provider.QueueRules.Gone;
import dev.pinwheel.etcd.provider.QueueRules.Held;
import dev.pinwheel.etcd.provider.QueueRules.OwnKey;
import dev.pinwheel.etcd.provider.QueueRules.Send;
import dev.pinwheel.etcd.provider.QueueRules.Step;
import dev.pinwheel.etcd.provider.QueueRules.Wait;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Does what a {@link Contender} decides, until it holds a key of its queue. Leaves no key and no lease behind if that
 * does not happen (L5). Thread-safe.
 *
 * <p>An outage does not end the wait, unless no member has ever answered the client: then the endpoints may be wrong.
 */
final class Acquisition {
    /** Some versions of etcd lose an event after a compaction, so a contender also looks by itself. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Queues queues;
    private final QueueRules rules;
    private final Duration ttl;
    private final Optional<WaitLimit> limit;
    private final Optional<Caller> waiting;
    private final CompletableFuture<Optional<HeldPlace>> result = new CompletableFuture<>();
    private final Mailbox steps = new Mailbox(this::onInternalError);
    private final Retries retries;

    // Only the steps use the fields below.
    private Contender state;
    private @Nullable LeaseUse lease;
    private @Nullable OwnKeyWatch watch;
    private @Nullable CompletableFuture<?> running; // The current task. The results of earlier ones are dropped.
    private boolean hasHadLease;
    private Timer.Task timeout = Timer.Task.NEVER;

    private Acquisition(
            Queues queues, QueueRules rules, Duration ttl, Optional<Duration> atMost, Optional<Caller> waiting) {
        this.waiting = waiting;
        this.queues = queues;
        this.rules = rules;
        this.ttl = ttl;
        this.limit = atMost.map(time -> new WaitLimit(Deadline.in(queues.calls().runtime(), time)));
        this.state = atMost.filter(Duration::isZero).isPresent() ? Contender.once() : Contender.waiting();
        this.retries = new Retries("acquiring the " + rules, queues.calls());
    }

    /**
     * Enters a queue.
     *
     * @param atMost how long to wait for others; empty for as long as it takes
     * @param waiting the thread of a blocking call. With an idle lease, it sends the entry itself
     * @return empty if the time is up. Cancelling it leaves the queue
     */
    static CompletableFuture<Optional<HeldPlace>> start(
            Queues queues, QueueRules rules, Duration ttl, Optional<Duration> atMost, Optional<Caller> waiting) {
        Acquisition acquisition = new Acquisition(queues, rules, ttl, atMost, waiting);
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
            rules.peek().ifPresentOrElse(this::peek, () -> advance(state.peeked(false)));
        } else if (task instanceof Contender.Grant) {
            leave();
            request(takeLease(), this::granted);
        } else if (task instanceof Contender.Enter) {
            send(rules.enter(lease().id(), queues.calls().random()), true);
        } else if (task instanceof Contender.Request request) {
            send(request.send(), false);
        } else if (task instanceof Contender.Sleep sleep) {
            waitFor(sleep.step());
        } else if (task instanceof Contender.Pause pause) {
            if (pause.then() instanceof Contender.Grant) {
                leave(); // Its key must not block others during the pause.
            }
            Duration time = retries.pauseAfter(pause.failure());
            sleep(new CompletableFuture<>(), time);
        } else if (task instanceof Contender.Fail fail) {
            fail(fail.failure());
        } else if (task instanceof Contender.GiveUp) {
            end(isGone -> result.complete(Optional.empty()));
        } else {
            hold(((Contender.Win) task).held());
        }
    }

    /** What has ended the first lease may have ended all idle ones. */
    private CompletableFuture<LeaseUse> takeLease() {
        LeasePool pool = queues.services().pool();
        return rules.isElection() || hasHadLease ? pool.takeNew(queues.calls(), ttl) : pool.take(queues.calls(), ttl);
    }

    private void peek(QueueRules.Peek peek) {
        request(
                queues.calls().startInBackground(queues.operations().commit(peek.txn())),
                found -> state.peeked(peek.isTaken().test(found)));
    }

    private void send(Send send, boolean isEntry) {
        LeaseUse use = lease();
        boolean isRepeatable = !KvOperations.isReadOnly(List.of(send.txn())) && (!isEntry || rules.isEntryRepeatable());
        ApiCall<Txn.Result> commit = isRepeatable
                ? queues.operations().commitRepeatably(send.txn())
                : queues.operations().commit(send.txn());
        ApiCall<Txn.Result> call = new ApiCall<>(commit.request(), (request, response) -> {
            Txn.Result found = commit.reader().read(request, response);
            if (isRepeatable && (response.isRepeated() || (isEntry && !found.succeeded()))) {
                use.retire(); // Another copy may still arrive.
            }
            return found;
        });
        request(
                queues.calls().startInBackground(call, isEntry ? waiting : Optional.empty()),
                found -> arrived(send.next().apply(found)));
    }

    private void waitFor(Wait wait) {
        OwnKeyWatch own = follow(wait.own());
        own.waitsAt(wait.revision());
        sleep(PredecessorWatch.deletionIn(queues, wait.blockers(), wait.revision()), MAX_WAIT);
        if (own.loss().isDone()) { // The response was slower than the watch.
            losePlaceAt(own.loss(), () -> watch == own);
        }
    }

    private void hold(Held held) {
        OwnKeyWatch own = follow(held.own());
        own.holdsAt(held.revision());
        HeldPlace place = new HeldPlace(queues, rules, lease(), own);
        if (!result.complete(Optional.of(place))) {
            place.discard();
        }
    }

    private <T> void request(CompletableFuture<T> sent, Function<T, Contender> next) {
        run(sent, next);
        limit.flatMap(times -> times.forRequest(queues.calls())).ifPresent(time -> failAfter(time, sent));
    }

    private void failAfter(Duration time, CompletableFuture<?> sent) {
        Runnable late = () -> {
            if (running == sent) {
                advance(state.failed(unanswered(time), false, rules));
            }
        };
        timeout = queues.calls().timer().after(time, () -> steps.execute(late));
    }

    private DeadlineExceededException unanswered(Duration time) {
        return new DeadlineExceededException(
                "the time to acquire the " + rules + " is up, and no member has answered for " + time.toMillis()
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
                        advance(failure == null ? read(found, next) : failed(failure));
                    } else if (found instanceof LeaseUse unused) {
                        unused.discard();
                    }
                }));
    }

    private <T> Contender read(T found, Function<T, Contender> next) {
        try {
            return next.apply(found);
        } catch (RefusedException refusal) {
            return state.task() instanceof Contender.Peek ? failed(refusal) : state.blocked(refusal);
        }
    }

    private Contender failed(Throwable failure) {
        if (lease != null) {
            lease.retire();
        }
        if (state.task() instanceof Contender.Request request && failure instanceof EtcdException known) {
            Optional<Send> other = request.send().instead().apply(known);
            if (other.isPresent()) {
                return state.arrived(other.get(), rules);
            }
        }
        return Refusals.is(failure, Reason.LEASE_NOT_FOUND)
                ? lostPlace()
                : state.failed(failure, queues.isRetryable(failure), rules);
    }

    private Contender lostPlace() {
        if (watch != null) {
            var unused = queues.deleteIfOverwritten(watch.own(), lease());
        }
        boolean wasIdle = lease != null && lease.isReused() && state.task() instanceof Contender.Enter;
        return wasIdle ? state.gotEndedLease() : state.lostPlace(rules);
    }

    private Contender granted(LeaseUse granted) {
        if (rules.isElection()) {
            granted.retire();
        }
        hasHadLease = true;
        lease = granted;
        losePlaceAt(granted.loss(), () -> lease == granted);
        return state.granted();
    }

    private Contender arrived(Step step) {
        retries.succeeded();
        boolean isGone = step instanceof Gone || (step instanceof Held held && isKnownToBeLost(held.own()));
        return isGone ? lostPlace() : state.arrived(step, rules);
    }

    /** A response can be outdated: the process was paused, or the watch was faster. */
    private boolean isKnownToBeLost(OwnKey own) {
        return !lease().lease().isAlive()
                || (watch != null && watch.own().equals(own) && watch.loss().isDone());
    }

    /** Follows the key that the contender has now. A waiter for a permit has another key than its holder. */
    private OwnKeyWatch follow(OwnKey own) {
        if (watch != null && watch.own().equals(own)) {
            return watch;
        }
        stopWatch();
        OwnKeyWatch next = new OwnKeyWatch(queues, own);
        watch = next;
        lease().entered(own.created());
        // During a request, the contender may have deleted the key itself. The response tells.
        losePlaceAt(next.loss(), () -> watch == next && state.task() instanceof Contender.Sleep);
        return next;
    }

    private void losePlaceAt(CompletableFuture<?> loss, BooleanSupplier isRelevant) {
        Futures.whenDone(
                loss,
                (lost, failure) -> steps.execute(() -> {
                    if (isRelevant.getAsBoolean() && !state.hasEnded()) {
                        advance(failure == null ? lostPlace() : state.failed(failure, false, rules));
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
                WorkFailures.internalError("acquiring the " + rules, thrown, state.outcome()))) {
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
        stopWatch();
        stopTask();
    }

    private void stopWatch() {
        if (watch != null) {
            watch.stop();
            watch = null;
        }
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
