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
    private final Mailbox mailbox = new Mailbox(this::onInternalError);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean isGivenUp;
    private volatile boolean mayHaveWritten;

    // Only the steps use the fields below.
    private final Queue<PendingUpdate> updates = new ArrayDeque<>();
    private final Retries retries;
    private final KeyWatch watch;
    private final ObservedKey key;
    private @Nullable ManagedLease lease;
    private Runnable removeLossListener = () -> {};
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
                services, host.requests().watched(calls), host.isShared(), event -> true, mailbox, this::advance);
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
        PendingUpdate update = new PendingUpdate(value, new Retries("writing the " + this, within));
        mailbox.execute(() -> {
            if (isClosed) {
                update.fail(rules.closedException());
            } else {
                updates.add(update);
                advance();
                if (host.isShared() && !update.hasBegun()) {
                    update.retries().calls().newDeadline().ifPresent(until -> limitWait(update, until));
                }
            }
        });
        return update.done();
    }

    /**
     * Fails a change that has not begun at its deadline. The request before it has no deadline in an outage, because it
     * waits for the session's lease or for a batch.
     */
    private void limitWait(PendingUpdate update, Deadline until) {
        Runnable giveUp = () -> {
            if (!update.hasBegun() && updates.remove(update)) {
                String text = "the update of the " + this + " was not sent within its deadline of "
                        + until.allowed().toMillis() + " ms, because its session still waits for etcd";
                update.fail(new DeadlineExceededException(text, Outcome.NOT_APPLIED));
            }
        };
        calls.timer().after(until.left(), () -> mailbox.execute(giveUp)).cancelWhenDone(update.done());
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
            host.onSettled(lease);
        }
        if (request != null) {
            return;
        }
        while (!updates.isEmpty() && updates.element().done().isDone()) {
            updates.remove();
        }
        PendingUpdate update = updates.peek();
        if (update == null && !wasWritten) {
            return; // The first write was cancelled.
        }
        if (update != null && !update.hasBegun()) {
            key.onUpdateBegins();
        }
        Optional<Calls> caller = Optional.ofNullable(update).map(PendingUpdate::begin);
        if (lease == null) {
            send(host.lease(caller), this::onLeaseGranted, failure -> fail(failure, update));
        } else if (update != null || key.state().needsWrite()) {
            write(lease, caller, update);
        } else if (watch.beginRead()) {
            send(host.read(), key::onReadResponse, failure -> {
                key.onReadFailed(failure);
                advance();
            });
        }
    }

    private <T> void send(CompletableFuture<T> sent, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
        request = sent;
        Futures.whenDone(
                sent,
                (answer, failure) -> mailbox.execute(() -> {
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

    private void onLeaseGranted(ManagedLease granted) {
        lease = granted;
        key.onLeaseGranted(granted.id());
        removeLossListener = granted.addLossListener(reason -> mailbox.execute(() -> onLeaseLost(granted, reason)));
    }

    /**
     * Forgets a lost lease. Advances even if the loss was known before, because a write that was under way then has
     * kept the key from asking for a new lease.
     */
    private void onLeaseLost(ManagedLease which, String reason) {
        if (lease == which) {
            lease = null;
            key.onLeaseLost(reason);
        }
        advance();
    }

    private void write(ManagedLease with, Optional<Calls> caller, @Nullable PendingUpdate update) {
        Put put = Put.of(host.requests().key(), update == null ? key.state().value() : update.value())
                .withLease(with.id());
        if (update != null) {
            update.onSending();
        } else if (key.permissions().needsWriteCheck()) {
            send(
                    calls.startInBackground(host.requests().checkWrite(put)),
                    allowed -> key.permissions().onWriteCheckPassed(),
                    failure -> onWriteFailed(put, with, failure, null));
            return;
        }
        send(
                key.write(put, with, caller, calls),
                answer -> onWriteResponse(put, answer, update),
                failure -> onWriteFailed(put, with, failure, update));
    }

    private void onWriteResponse(Put put, Answer answer, @Nullable PendingUpdate update) {
        retries.succeeded();
        boolean hasValue = key.onWriteResponse(put, answer);
        if (!wasWritten && !rules.begin(key.state(), lease, answer.position(), this::discard)) {
            PendingUpdate claim = updates.remove();
            claim.onRequestEnded(answer.isWritten() || answer.isRepeated());
            mayHaveWritten = claim.outcome() == Outcome.UNKNOWN;
            end(waiting -> rules.closedException());
            claim.done().complete(null);
        } else if (hasValue && update != null && lease == null && !wasWritten) {
            update.onRequestEnded(true); // The lost lease will delete the key, so write it again with a new one.
        } else if (hasValue && update != null) {
            wasWritten = true;
            update.done().complete(null);
        } else if (update != null) {
            update.onRequestEnded(answer.isRepeated());
        }
    }

    private void onWriteFailed(Put put, ManagedLease with, Throwable failure, @Nullable PendingUpdate update) {
        if (update != null) {
            update.onRequestEnded(WorkFailures.mayBeApplied(failure));
        }
        if (key.onWriteFailed(put, failure)) {
            advance();
        } else if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
            with.onEndedByEtcd();
            onLeaseLost(with, "etcd has ended its lease");
        } else {
            if (update == null && failure instanceof RefusedException) {
                host.onRewriteRefused(with, failure);
            }
            fail(failure, update);
        }
    }

    /** Tries again later. A caller who waits for a change gets a refusal at once, and an outage at the deadline. */
    private void fail(Throwable failure, @Nullable PendingUpdate update) {
        if (failure instanceof IllegalStateException clientClosed) {
            rules.abort(clientClosed);
            end(waiting -> clientClosed);
            return;
        }
        Optional<Duration> pause = update == null
                ? Optional.of(retries.pauseAfter(failure))
                : update.retries().pauseWithinDeadline(failure);
        if (update != null && pause.isEmpty()) {
            Throwable result = update.retries().result(failure);
            if (!wasWritten) {
                failToStart(update, result);
                return;
            }
            update.fail(result);
        }
        next.cancel();
        next = leases.after(pause.orElse(Duration.ZERO), () -> mailbox.execute(this::advance));
    }

    private void failToStart(PendingUpdate update, Throwable failure) {
        if (lease != null && update.outcome() == Outcome.UNKNOWN && key.mayHaveReplaced()) {
            host.letExpire(lease);
        }
        end(waiting -> failure);
    }

    /** Ends the key because its session has failed. */
    void abort(Throwable thrown) {
        mailbox.execute(() -> endWithInternalError(thrown));
    }

    private void onInternalError(Throwable thrown) {
        Futures.log(thrown);
        endWithInternalError(thrown);
    }

    private void endWithInternalError(Throwable thrown) {
        if (!isClosed) {
            rules.abort(WorkFailures.internalError("the " + this, thrown, Outcome.NOT_APPLIED));
            end(update -> WorkFailures.internalError("the " + this, thrown, update.outcome()));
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
        mailbox.execute(() -> {
            if (!isClosed) {
                end(update -> rules.closedException());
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
            removeLossListener.run();
            watch.stop();
            if (request != null && !isAwaited) {
                request.cancel(false);
            }
        } finally {
            if (isAwaited) {
                // A cancelled write could still create the key, which a session can only prevent at a cost.
                key.afterWrite(mailbox, () -> release(last));
            } else {
                release(last);
            }
            updates.forEach(update -> update.fail(reason.apply(update)));
            updates.clear();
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
