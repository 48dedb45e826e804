package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.ClientClosed;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Durations;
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
import dev.pinwheel.etcd.internal.v3.session.UpdateResult.Blocked;
import dev.pinwheel.etcd.internal.v3.session.UpdateResult.Written;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps a key in etcd, sending one request at a time. It sends <i>updates</i> on behalf of waiting callers, and
 * <i>rewrites</i> the key in the background when its {@link KeyState} requires it. The {@link KeyHost} supplies the
 * leases, and the {@link KeyRules} decide whether a loss is final. Thread-safe.
 *
 * <pre>
 * CREATING → MAINTAINING → CLOSED
 * </pre>
 *
 * <p>If the first write fails, is blocked or is cancelled, the key goes straight to {@code CLOSED}. Closing the session
 * or the client also closes the key.
 */
final class ManagedKey {
    private enum Phase {
        /** The first write has not succeeded yet. No background requests are sent. */
        CREATING,
        /** The key was written, and the client watches it for changes. */
        MAINTAINING,
        /** The key accepts no more updates. Its removal from etcd may still be in progress. */
        CLOSED
    }

    private final LeaseManager leases;
    private final Calls calls;
    private final KeyHost host;
    private final Put first;
    private final KeyRules rules;
    private final Mailbox mailbox = new Mailbox(this::onInternalError);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Stops new requests immediately. Any thread may set this flag; the mailbox moves to {@code CLOSED} afterwards. */
    private volatile boolean isClosing;

    // Only the mailbox's tasks use the fields below.
    private final Queue<PendingUpdate> updates = new ArrayDeque<>();
    private final Retries retries;
    private final KeyWatch watch;
    private final ObservedKey key;
    private final Queue<ManagedLease> leasesWithKey = new ArrayDeque<>(1); // The current lease, if any, comes last.
    private Optional<ManagedLease> lease = Optional.empty();
    private Runnable removeLossListener = () -> {};
    private Optional<CompletableFuture<?>> request = Optional.empty();
    private Timer.Task next = Timer.Task.NEVER;
    private Phase phase = Phase.CREATING;

    ManagedKey(LeaseServices services, Calls calls, KeyHost host, Put put, KeyRules rules) {
        this.leases = services.leases();
        this.calls = calls;
        this.host = host;
        this.first = put;
        this.rules = rules;
        this.retries = new Retries("rewriting the " + this, calls);
        this.watch = new KeyWatch(
                services, host.requests().watched(calls), host.isShared(), _ -> true, mailbox, this::advance);
        this.key = new ObservedKey(host, put.valueBytes(), watch, rules);
        if (host.isShared()) {
            retries.logNothing(); // SessionLog rate-limits the logging for a session's keys instead.
        }
    }

    /** Writes the key for the first time. The key closes if that write fails, is blocked or is cancelled. */
    CompletableFuture<UpdateResult> start(Calls within) {
        CompletableFuture<UpdateResult> written = update(first.valueBytes(), within);
        Futures.whenDone(written, (_, _) -> {
            if (written.isCancelled()) {
                discard();
            }
        });
        return written;
    }

    /**
     * Queues a caller's update, which is retried in an outage until its deadline. For a registration, the update also
     * overwrites a value written by another process.
     */
    CompletableFuture<UpdateResult> update(Bytes value, Calls within) {
        PendingUpdate update = new PendingUpdate(value, new Retries("writing the " + this, within));
        mailbox.execute(() -> {
            if (phase == Phase.CLOSED) {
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
     * Fails an update that is still queued at its deadline. In an outage, the background request ahead of the update
     * can wait indefinitely for the session's lease or for a batch.
     */
    private void limitWait(PendingUpdate update, Deadline until) {
        Runnable giveUp = () -> {
            if (!update.hasBegun() && updates.remove(update)) {
                String text = "updating the " + this + " exceeded its " + Durations.text(until.allowed())
                        + " deadline. The update was not sent because the session is still waiting for etcd";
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

    /** Returns whether the key is neither closed nor permanently lost. Never blocks. */
    boolean isOpen() {
        return !isClosing && !rules.isLost();
    }

    /** Sends the next request, if one is needed and none is in flight. Updates take priority over background work. */
    private void advance() {
        if (!isOpen()) {
            return;
        }
        if (lease.isPresent() && !key.state().needsWrite()) {
            leaveOldLeases();
            host.onSettled(lease.get());
        }
        if (request.isPresent()) {
            return;
        }
        while (!updates.isEmpty() && updates.element().done().isDone()) {
            updates.remove();
        }
        if (!updates.isEmpty()) {
            advanceUpdate(updates.element());
        } else if (phase == Phase.MAINTAINING) {
            advanceInBackground();
        }
    }

    private void advanceUpdate(PendingUpdate update) {
        if (!update.hasBegun()) {
            key.onUpdateBegins();
        }
        Optional<Calls> caller = Optional.of(update.begin());
        if (lease.isEmpty()) {
            send(host.lease(caller), this::onLeaseGranted, failure -> retryOrFail(update, failure));
        } else {
            sendUpdate(update, lease.get(), caller);
        }
    }

    private void advanceInBackground() {
        if (lease.isEmpty()) {
            send(host.lease(Optional.empty()), this::onLeaseGranted, this::retryInBackground);
        } else if (key.state().needsWrite()) {
            sendRewrite(lease.get());
        } else if (watch.beginRead()) {
            send(host.read(), key::onReadResponse, failure -> {
                key.onReadFailed(failure);
                advance();
            });
        }
    }

    private <T> void send(CompletableFuture<T> sent, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
        request = Optional.of(sent);
        Futures.whenDone(
                sent,
                (answer, failure) -> mailbox.execute(() -> {
                    request = Optional.empty();
                    if (phase == Phase.CLOSED) {
                        if (answer instanceof ManagedLease lateGrant) {
                            host.discard(lateGrant);
                        }
                    } else if (failure != null) {
                        onFailure.accept(failure);
                    } else {
                        onAnswer.accept(answer);
                        advance();
                    }
                }));
    }

    private void onLeaseGranted(ManagedLease granted) {
        lease = Optional.of(granted);
        if (rules.outlivesLease()) {
            granted.addKeyToMove();
            leasesWithKey.add(granted);
        }
        key.onLeaseGranted(granted.id());
        removeLossListener = granted.addLossListener(reason -> mailbox.execute(() -> onLeaseLost(granted, reason)));
    }

    /**
     * Allows the revocation of the lost leases that the key may still be attached to. Until the key has moved, a
     * revocation would make a healthy registration disappear (L8.6).
     */
    private void leaveOldLeases() {
        while (leasesWithKey.size() > (lease.isPresent() ? 1 : 0)) {
            leasesWithKey.remove().removeKeyToMove();
        }
    }

    /** Stops waiting for the key to move, because etcd has refused its session a new lease. */
    void onGrantRefused() {
        mailbox.execute(this::leaveOldLeases);
    }

    /**
     * Forgets a lost lease, and asks for a new one. Calls {@link #advance} even if the loss was already known, because
     * a write in flight may have prevented the request for a new lease until now.
     */
    private void onLeaseLost(ManagedLease which, String reason) {
        if (lease.equals(Optional.of(which))) {
            lease = Optional.empty();
            key.onLeaseLost(reason);
        }
        advance();
    }

    private void sendUpdate(PendingUpdate update, ManagedLease with, Optional<Calls> caller) {
        Put put = putOf(update.value(), with);
        update.onSending();
        send(key.write(put, with, caller, calls), answer -> onUpdateResponse(update, put, answer), failure -> {
            update.onRequestEnded(WorkFailures.mayBeApplied(failure));
            if (!recoverImmediately(put, with, failure)) {
                retryOrFail(update, failure);
            }
        });
    }

    private void onUpdateResponse(PendingUpdate update, Put put, Answer answer) {
        boolean hasValue = onWriteResponse(put, answer);
        if (phase == Phase.CREATING && !rules.begin(key.state(), lease, this::discard)) {
            endAsBlocked(update, answer);
        } else if (!hasValue) {
            update.onRequestEnded(answer.isRepeated());
        } else if (phase == Phase.CREATING && lease.isEmpty()) {
            // The key will be deleted along with the lost lease, so keep the update queued to rewrite it on a new
            // lease.
            update.onRequestEnded(true);
        } else {
            phase = Phase.MAINTAINING;
            update.done().complete(new Written());
        }
    }

    private void endAsBlocked(PendingUpdate update, Answer answer) {
        updates.remove(update);
        update.onRequestEnded(answer.isWritten() || answer.isRepeated());
        Blocked blocked = new Blocked(key.state().seen().orElseThrow(), answer.position(), update.outcome());
        end(_ -> rules.closedException());
        update.done().complete(blocked);
    }

    private void sendRewrite(ManagedLease with) {
        Put put = putOf(key.state().value(), with);
        Consumer<Throwable> onFailure = failure -> onRewriteFailed(put, with, failure);
        if (key.permissions().needsWriteCheck()) {
            send(
                    calls.startInBackground(host.requests().checkWrite(put)),
                    _ -> key.permissions().onWriteCheckPassed(),
                    onFailure);
        } else {
            send(key.write(put, with, Optional.empty(), calls), answer -> onWriteResponse(put, answer), onFailure);
        }
    }

    private void onRewriteFailed(Put put, ManagedLease with, Throwable failure) {
        if (recoverImmediately(put, with, failure)) {
            return;
        }
        if (failure instanceof RefusedException) {
            host.onRewriteRefused(with, failure);
        }
        retryInBackground(failure);
    }

    private Put putOf(Bytes value, ManagedLease with) {
        return Put.of(host.requests().key(), value).withLease(with.id());
    }

    /** Records the response, and returns whether the key now has the put's value. */
    private boolean onWriteResponse(Put put, Answer answer) {
        retries.succeeded();
        return key.onWriteResponse(put, answer);
    }

    /**
     * Records a failed write. If the lease no longer exists or the user may lack read permission, continues without a
     * backoff and returns true. Returns false for any other failure.
     */
    private boolean recoverImmediately(Put put, ManagedLease with, Throwable failure) {
        if (key.onWriteFailed(put, failure)) {
            advance();
            return true;
        }
        if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
            with.onEndedByEtcd();
            onLeaseLost(with, "its lease expired or was revoked");
            return true;
        }
        return false;
    }

    /** Retries an update during an outage, until its deadline. Passes any other failure to the caller immediately. */
    private void retryOrFail(PendingUpdate update, Throwable failure) {
        if (failure instanceof IllegalStateException clientClosed) {
            onClientClosed(clientClosed);
            return;
        }
        Optional<Duration> pause = update.retries().pauseWithinDeadline(failure);
        if (pause.isPresent()) {
            advanceAfter(pause.get());
        } else if (phase == Phase.CREATING) {
            failToStart(update, update.retries().result(failure));
        } else {
            update.fail(update.retries().result(failure));
            advanceAfter(Duration.ZERO);
        }
    }

    private void retryInBackground(Throwable failure) {
        if (failure instanceof IllegalStateException clientClosed) {
            onClientClosed(clientClosed);
            return;
        }
        if (failure instanceof RefusedException) {
            leaveOldLeases();
        }
        advanceAfter(retries.pauseAfter(failure));
    }

    private void advanceAfter(Duration pause) {
        next.cancel();
        next = leases.after(pause, () -> mailbox.execute(this::advance));
    }

    private void onClientClosed(IllegalStateException failure) {
        rules.abort(failure);
        end(_ -> failure);
    }

    private void failToStart(PendingUpdate update, Throwable failure) {
        if (lease.isPresent() && update.outcome() == Outcome.UNKNOWN && key.mayHaveReplaced()) {
            host.letExpire(lease.get());
        }
        end(_ -> failure);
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
        if (phase != Phase.CLOSED) {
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
            if (phase != Phase.CLOSED) {
                end(_ -> discardedException());
            }
        });
    }

    /** A closing client also closes its sessions. Calls that wait for their keys then count as cancelled. */
    private RuntimeException discardedException() {
        return leases.jobs().isClosed() && !rules.isLost() ? ClientClosed.exception() : rules.closedException();
    }

    private void giveUp() {
        isClosing = true;
        rules.close();
    }

    private void end(Function<PendingUpdate, Throwable> reason) {
        giveUp();
        phase = Phase.CLOSED;
        Optional<ManagedLease> last = lease;
        lease = Optional.empty();
        boolean isAwaited = host.isShared() && last.isPresent() && request.isPresent() && key.isAttaching();
        try {
            next.cancel();
            removeLossListener.run();
            leaveOldLeases();
            watch.stop();
            if (request.isPresent() && !isAwaited) {
                request.get().cancel(false);
            }
        } finally {
            if (isAwaited) {
                // Wait for the write in flight instead of cancelling it. A cancelled write could still create the key,
                // so the removal would need a marker key to block it (see SessionKeyHost).
                key.afterWrite(mailbox, () -> release(last));
            } else {
                release(last);
            }
            updates.forEach(update -> update.fail(reason.apply(update)));
            updates.clear();
        }
    }

    private void release(Optional<ManagedLease> last) {
        Futures.whenDone(
                host.release(last, key.state(), key.mayArriveLate()),
                (wasThere, failure) -> ended.complete(failure != null || wasThere));
    }

    @Override
    public String toString() {
        return rules.toString();
    }
}
