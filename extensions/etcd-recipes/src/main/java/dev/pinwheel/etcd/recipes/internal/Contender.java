package dev.pinwheel.etcd.recipes.internal;

import static dev.pinwheel.etcd.provider.RecipeSupport.FOR_EVER;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.provider.RecipeSupport.OwnLease;
import dev.pinwheel.etcd.recipes.internal.QueueRules.Gone;
import dev.pinwheel.etcd.recipes.internal.QueueRules.Held;
import dev.pinwheel.etcd.recipes.internal.QueueRules.Send;
import dev.pinwheel.etcd.recipes.internal.QueueRules.Step;
import dev.pinwheel.etcd.recipes.internal.QueueRules.Wait;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Does on the application's thread what {@link QueueRules} decide, until it holds a key. It has a lease to itself. If
 * anything goes wrong, it revokes that: then etcd deletes its keys, and refuses its late requests.
 */
final class Contender {
    /** Some versions of etcd lose an event after a compaction, so a contender also looks by itself. */
    private static final long MAX_WAIT = TimeUnit.SECONDS.toNanos(30);

    /** A shorter wait saves the watch of the contender's own key. */
    private static final long SHORT_WAIT = TimeUnit.MILLISECONDS.toNanos(500);

    private final Context context;
    private final RecipeSupport support;
    private final QueueRules rules;
    private final long atMost;
    private final long start;
    private final RecipeSupport.Pauses pauses;
    private volatile CompletableFuture<Void> wait = new CompletableFuture<>();

    private Contender(Context context, QueueRules rules, long atMost) {
        this.context = context;
        this.support = context.support();
        this.rules = rules;
        this.atMost = atMost;
        this.start = support.nanoTime();
        this.pauses = support.pauses("acquiring the " + rules, atMost == FOR_EVER);
    }

    /** Returns a contender that waits as long as it takes. */
    static Contender waiting(Context context, QueueRules rules) {
        return new Contender(context, rules, FOR_EVER);
    }

    /** Returns a contender that finishes the try that it has begun when its time is up, but waits no longer. */
    static Contender waiting(Context context, QueueRules rules, Duration atMost) {
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("atMost is " + atMost + "; give zero to try once, or a time to wait");
        }
        return new Contender(context, rules, TimeUnit.NANOSECONDS.convert(atMost));
    }

    /** Returns what the application gets for the key; empty if the time is up. */
    <T> Optional<T> acquire(BiFunction<Lock, Held, T> result) {
        if (atMost == 0 && rules.isTaken(commit(rules.peek()))) {
            return Optional.empty();
        }
        for (boolean isFirst = true; ; isFirst = false) {
            OwnLease lease = lease(isFirst);
            Step last = tryWith(lease);
            if (last instanceof Held held) {
                pauses.succeeded();
                return Optional.of(
                        result.apply(lease.hold(rules.name(), held.key(), held.token(), held.revision()), held));
            } else if (last instanceof Wait) {
                lease.revoke(deadline());
                return Optional.empty();
            }
            lease.discard();
            if (left() <= 0 && !lease.isReused()) {
                throw new DeadlineExceededException(
                        "the time to acquire the " + rules + " is up, and the contender has lost its lease or its key",
                        Outcome.NOT_APPLIED);
            }
        }
    }

    /** What has ended the first lease may have ended all idle ones. */
    private OwnLease lease(boolean isFirst) {
        while (true) {
            try {
                return isFirst
                        ? support.idleOrNewLease(context.ttl(), deadline())
                        : support.lease(context.ttl(), deadline());
            } catch (EtcdException failure) {
                pauseOrThrow(failure);
            }
        }
    }

    /** Returns {@code Held}, {@code Gone}, or the {@code Wait} at which the time was up. */
    private Step tryWith(OwnLease lease) {
        try {
            return queue(lease);
        } catch (EtcdException failure) {
            if (failure instanceof RefusedException refused
                    && refused.reason() == RefusedException.Reason.LEASE_NOT_FOUND) {
                return new Gone();
            }
            throw lease.abandon(failure, deadline());
        } catch (Throwable failure) {
            lease.discard();
            throw failure;
        }
    }

    private Step queue(OwnLease lease) {
        var unused = lease.loss().thenRun(() -> wait.complete(null));
        Step step = enter(lease);
        while (lease.isAlive()) {
            if (step instanceof Send send) {
                step = send(send, lease);
            } else if (step instanceof Wait waiting && sleep(waiting, lease)) {
                step = waiting.look();
            } else {
                return step;
            }
        }
        return new Gone();
    }

    private Step enter(OwnLease lease) {
        Send enter = rules.enter(lease.id(), support.random());
        Txn.Result result;
        try {
            result = commit(enter.txn());
        } catch (EtcdException failure) {
            if (support.isRetryable(failure)) {
                lease.discard(); // Its key must not block others during the pause.
            }
            pauseOrThrow(failure);
            return new Gone();
        }
        return enter.next().apply(result);
    }

    private Step send(Send send, OwnLease lease) {
        Txn.Result result;
        try {
            result = commit(send.txn());
        } catch (EtcdException failure) {
            lease.markNotReusable();
            pauseOrThrow(failure);
            return send;
        }
        return send.next().apply(result);
    }

    /** Returns false if the time is up. */
    private boolean sleep(Wait step, OwnLease lease) {
        if (left() <= 0) {
            return false;
        }
        lease.waitsWith(step.ownKey(), step.revision());
        CompletableFuture<Void> woken = support.deletionIn(step.blockers(), step.revision());
        wait = woken;
        try {
            if (lease.isAlive() && !await(woken, SHORT_WAIT) && left() > 0) {
                CompletableFuture<Void> own = support.deletionIn(KeyRange.key(step.ownKey()), step.revision());
                var unused = own.thenRun(() -> woken.complete(null));
                unused = woken.whenComplete((done, cancelled) -> own.cancel(false));
                await(woken, MAX_WAIT);
            }
            return woken.isDone() || left() > 0;
        } finally {
            woken.cancel(false);
        }
    }

    private void pauseOrThrow(EtcdException failure) {
        if (!support.isRetryable(failure) || left() <= 0) {
            throw failure;
        }
        CompletableFuture<Void> pause = pauses.after(failure);
        try {
            if (!await(pause, FOR_EVER)) {
                throw failure;
            }
        } finally {
            pause.cancel(false);
        }
    }

    private boolean await(CompletableFuture<?> future, long nanos) {
        return context.await(future, Math.min(nanos, left()), rules);
    }

    private Txn.Result commit(Txn txn) {
        return deadline()
                .map(context.etcd()::withDeadline)
                .orElse(context.etcd())
                .kv()
                .commit(txn);
    }

    /** Returns the deadline of a request that begins now; empty for the usual one. */
    private Optional<Duration> deadline() {
        return atMost == FOR_EVER ? Optional.empty() : support.deadlineWithin(Duration.ofNanos(Math.max(0, left())));
    }

    private long left() {
        return atMost == FOR_EVER ? FOR_EVER : atMost - (support.nanoTime() - start);
    }
}
