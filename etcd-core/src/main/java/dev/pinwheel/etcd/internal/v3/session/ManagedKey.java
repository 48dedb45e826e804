package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.hold.KeyWatch;
import dev.pinwheel.etcd.internal.v3.lease.LeaseManager;
import dev.pinwheel.etcd.internal.v3.lease.LeaseServices;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key in etcd: does what its {@link KeyState} decides, with one request at a time. Its {@link KeyHost} gives it
 * leases, and its {@link KeyRules} say whether it goes on after a loss. Thread-safe.
 */
final class ManagedKey {
    private final LeaseManager leases;
    private final Calls calls;
    private final KeyHost host;
    private final Put first;
    private final KeyRules rules;
    private final Mailbox steps = new Mailbox(this::onInternalError);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean isGivenUp;
    private volatile boolean mayHaveWritten;

    // Only the steps use the fields below.
    private final Queue<PendingUpdate> changes = new ArrayDeque<>();
    private final Retries retries;
    private final KeyWatch watch;
    private final ObservedKey key;
    private @Nullable ManagedLease lease;
    private Runnable stopFollowing = () -> {};
    private @Nullable CompletableFuture<?> request;
    private Timer.Task next = Timer.Task.NEVER;
    private boolean wasWritten;
    private boolean isClosed;

    /** Writes nothing yet. */
    ManagedKey(LeaseServices services, Calls calls, KeyHost host, Put put, KeyRules rules) {
        this.leases = services.leases();
        this.calls = calls;
        this.host = host;
        this.first = put;
        this.rules = rules;
        this.retries = new Retries("writing the " + this + " again", calls);
        this.watch = new KeyWatch(
                services, host.writes().watched(calls), host.isShared(), event -> true, steps, this::advance);
        this.key = new ObservedKey(host, put.valueBytes(), watch, rules);
        if (host.isShared()) {
            retries.logNothing(); // The session limits what its keys log.
        }
    }

    /** Writes the key for the first time. If that fails or is cancelled, the registration ends. */
    CompletableFuture<Void> start(Calls within) {
        CompletableFuture<Void> written = update(first.valueBytes(), within);
        Futures.whenDone(written, (done, failure) -> {
            if (written.isCancelled()) {
                discard();
            }
        });
        return written;
    }

    /** Writes a value, also if another process has the key. In an outage, tries again until the deadline for calls. */
    CompletableFuture<Void> update(Bytes value, Calls within) {
        PendingUpdate change = new PendingUpdate(value, new Retries("writing the " + this, within));
        steps.execute(() -> {
            if (isClosed) {
                change.fail(rules.closed());
            } else {
                changes.add(change);
                advance();
                if (host.isShared() && !change.hasBegun()) {
                    change.retries().calls().newDeadline().ifPresent(until -> limitWait(change, until));
                }
            }
        });
        return change.done();
    }

    /**
     * Fails a change that has not begun at its deadline. The request before it has no deadline in an outage, because it
     * waits for the session's lease or for a batch.
     */
    private void limitWait(PendingUpdate change, Deadline until) {
        Runnable giveUp = () -> {
            if (!change.hasBegun() && changes.remove(change)) {
                String text = "the update of the " + this + " was not sent within its deadline of "
                        + until.allowed().toMillis() + " ms, because its session still waits for etcd";
                change.fail(new DeadlineExceededException(text, Outcome.NOT_APPLIED));
            }
        };
        calls.timer().after(until.left(), () -> steps.execute(giveUp)).cancelWhenDone(change.done());
    }

    Calls calls() {
        return calls;
    }

    /** Returns the position of the last write. */
    WatchPosition position() {
        return key.position();
    }

    /** After a claim has found the key taken: whether one of its own writes has created the key, or still may. */
    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /** Whether the key is neither given up nor lost for good. Calls nothing that can block. */
    boolean isOpen() {
        return !isGivenUp && !rules.isLost();
    }

    private void advance() {
        if (!isOpen()) {
            return;
        }
        if (lease != null && !key.state().needsWrite()) {
            host.settled(lease);
        }
        if (request != null) {
            return;
        }
        while (!changes.isEmpty() && changes.element().done().isDone()) {
            changes.remove();
        }
        PendingUpdate change = changes.peek();
        if (change == null && !wasWritten) {
            return; // The first write was cancelled.
        }
        if (change != null && !change.hasBegun()) {
            key.updateBegins();
        }
        Optional<Calls> caller = Optional.ofNullable(change).map(PendingUpdate::begin);
        if (lease == null) {
            send(host.lease(caller), this::granted, failure -> fail(failure, change));
        } else if (change != null || key.state().needsWrite()) {
            write(lease, caller, change);
        } else if (watch.beginRead()) {
            send(host.read(), key::read, failure -> {
                key.readFailed(failure);
                advance();
            });
        }
    }

    private <T> void send(CompletableFuture<T> sent, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
        request = sent;
        Futures.whenDone(
                sent,
                (answer, failure) -> steps.execute(() -> {
                    request = null;
                    if (!isClosed && failure != null) {
                        onFailure.accept(failure);
                    } else if (!isClosed) {
                        onAnswer.accept(answer);
                        advance();
                    } else if (answer instanceof ManagedLease unused) {
                        host.discard(unused);
                    }
                }));
    }

    private void granted(ManagedLease granted) {
        lease = granted;
        key.granted(granted.id());
        stopFollowing = granted.onLoss(reason -> steps.execute(() -> lost(granted, reason)));
    }

    /**
     * Forgets a lost lease. Advances even if the loss was known before, because a write that was under way then has
     * kept the key from asking for a new lease.
     */
    private void lost(ManagedLease which, String reason) {
        if (lease == which) {
            lease = null;
            key.leaseLost(reason);
        }
        advance();
    }

    private void write(ManagedLease with, Optional<Calls> caller, @Nullable PendingUpdate change) {
        Put put = Put.of(host.writes().key(), change == null ? key.state().value() : change.value())
                .withLease(with.id());
        if (change != null) {
            change.sending();
        } else if (key.rights().needsWriteCheck()) {
            send(
                    calls.startInBackground(host.writes().checkWrite(put)),
                    allowed -> key.rights().writeCheckPassed(),
                    failure -> writeFailed(put, with, failure, null));
            return;
        }
        send(
                key.write(put, with, caller, calls),
                answer -> answered(put, answer, change),
                failure -> writeFailed(put, with, failure, change));
    }

    private void answered(Put put, Answer answer, @Nullable PendingUpdate change) {
        retries.succeeded();
        boolean hasValue = key.answered(put, answer);
        if (!wasWritten && !rules.begin(key.state(), lease, answer.position(), this::discard)) {
            PendingUpdate claim = changes.remove();
            claim.sent(answer.isWritten() || answer.isRepeated());
            mayHaveWritten = claim.outcome() == Outcome.UNKNOWN;
            end(waiting -> rules.closed());
            claim.done().complete(null);
        } else if (hasValue && change != null && lease == null && !wasWritten) {
            change.sent(true); // The lost lease will delete the key, so write it again with a new one.
        } else if (hasValue && change != null) {
            wasWritten = true;
            change.done().complete(null);
        } else if (change != null) {
            change.sent(answer.isRepeated());
        }
    }

    private void writeFailed(Put put, ManagedLease with, Throwable failure, @Nullable PendingUpdate change) {
        if (change != null) {
            change.sent(WorkFailures.mayBeApplied(failure));
        }
        if (key.writeFailed(put, failure)) {
            advance();
        } else if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
            with.endedByEtcd();
            lost(with, "etcd has ended its lease");
        } else {
            if (change == null && failure instanceof RefusedException) {
                host.refused(with, failure);
            }
            fail(failure, change);
        }
    }

    /** Tries again later. A caller who waits for a change gets a refusal at once, and an outage at the deadline. */
    private void fail(Throwable failure, @Nullable PendingUpdate change) {
        if (failure instanceof IllegalStateException clientClosed) {
            rules.abort(clientClosed);
            end(waiting -> clientClosed);
            return;
        }
        Optional<Duration> pause = change == null
                ? Optional.of(retries.pauseAfter(failure))
                : change.retries().pauseWithinDeadline(failure);
        if (change != null && pause.isEmpty()) {
            Throwable result = change.retries().result(failure);
            if (!wasWritten) {
                failToStart(change, result);
                return;
            }
            change.fail(result);
        }
        next.cancel();
        next = leases.after(pause.orElse(Duration.ZERO), () -> steps.execute(this::advance));
    }

    private void failToStart(PendingUpdate change, Throwable failure) {
        if (lease != null && change.outcome() == Outcome.UNKNOWN && key.mayHaveReplaced()) {
            host.letExpire(lease);
        }
        end(waiting -> failure);
    }

    /** Ends the key because its session has failed. */
    void abort(Throwable thrown) {
        steps.execute(() -> endWithInternalError(thrown));
    }

    private void onInternalError(Throwable thrown) {
        Futures.log(thrown);
        endWithInternalError(thrown);
    }

    private void endWithInternalError(Throwable thrown) {
        if (!isClosed) {
            rules.abort(WorkFailures.internalError("the " + this, thrown, Outcome.NOT_APPLIED));
            end(change -> WorkFailures.internalError("the " + this, thrown, change.outcome()));
        }
    }

    /** Deletes the key. Returns the result of {@link KeyHost#release}. */
    CompletableFuture<Boolean> close() {
        discard();
        return ended;
    }

    /** Deletes the key in the background. */
    void discard() {
        giveUp();
        steps.execute(() -> {
            if (!isClosed) {
                end(change -> rules.closed());
            }
        });
    }

    private void giveUp() {
        isGivenUp = true;
        rules.close();
    }

    private void end(Function<PendingUpdate, Throwable> reason) {
        giveUp();
        isClosed = true;
        ManagedLease last = lease;
        lease = null;
        boolean isAwaited = host.isShared() && last != null && request != null && key.isAttaching();
        try {
            next.cancel();
            stopFollowing.run();
            watch.stop();
            if (request != null && !isAwaited) {
                request.cancel(false);
            }
        } finally {
            if (isAwaited) {
                // A cancelled write could still create the key, which a session can only prevent at a cost.
                key.afterWrite(steps, () -> release(last));
            } else {
                release(last);
            }
            changes.forEach(change -> change.fail(reason.apply(change)));
            changes.clear();
        }
    }

    private void release(@Nullable ManagedLease last) {
        Futures.whenDone(
                host.release(last, key.state(), key.mayArriveLate()),
                (wasThere, failure) -> ended.complete(failure != null || wasThere));
    }

    /** Returns how messages call the registration. */
    @Override
    public String toString() {
        return rules.toString();
    }
}
