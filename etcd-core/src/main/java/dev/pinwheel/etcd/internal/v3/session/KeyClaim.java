package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.hold.KeyWatch;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits for an exclusive key. Each try is a new {@link ManagedKey}, which ends if the key exists already. The next try
 * begins when the existing key is deleted or has lost its lease. Thread-safe.
 */
final class KeyClaim {

    private final ManagedSession session;
    private final Put put;
    private final Mailbox mailbox = new Mailbox(this::onInternalError);
    private final CompletableFuture<Optional<SessionKeyHost>> result = new CompletableFuture<>();
    private volatile @Nullable SessionKeyHost trying;

    // Only the steps use the fields below.
    private final KeyWatch watch;
    private final Retries retries;
    private @Nullable SessionKeyHost ownKey; // The key of this session that is in the way.
    private Timer.Task next = Timer.Task.NEVER;
    private boolean hasLimit;
    private boolean isTimeUp;
    private boolean isInDoubt;

    KeyClaim(ManagedSession session, Put put) {
        this.session = session;
        this.put = put;
        this.watch = new KeyWatch(
                session.services(),
                session.requestsFor(put.keyBytes()).watched(session.calls()),
                false,
                KeyClaim::endsWait,
                mailbox,
                this::tryIfChanged);
        this.retries = new Retries(toString(), session.calls());
    }

    /** Returns the key, or nothing if the time is up. Cancelling the result ends the wait, and leaves no key. */
    CompletableFuture<Optional<SessionKeyHost>> start(Optional<Duration> atMost) {
        session.claims().add(this);
        Futures.whenDone(result, (won, failure) -> {
            giveUpTry(); // At once, because the caller may claim the key again.
            mailbox.execute(this::stop);
        });
        mailbox.execute(() -> {
            atMost.ifPresent(this::limitTo);
            tryNow();
        });
        return result;
    }

    private void limitTo(Duration time) {
        retries.logNothing();
        hasLimit = true;
        isTimeUp = time.isZero();
        if (!isTimeUp) {
            session.calls()
                    .timer()
                    .after(time, () -> mailbox.execute(this::onTimeUp))
                    .cancelWhenDone(result);
        }
    }

    private void onTimeUp() {
        isTimeUp = true;
        tryNow();
    }

    /** Returns whether an event calls for another try. The holder's updates do not, because each try costs a write. */
    private static boolean endsWait(WatchEvent event) {
        return !(event instanceof WatchEvent.Put put) || put.entry().leaseId() == 0;
    }

    private void tryIfChanged() {
        if (trying == null && watch.beginRead()) {
            tryNow();
        }
    }

    private void tryNow() {
        if (trying != null || result.isDone()) {
            return;
        }
        next.cancel();
        SessionKeyHost attempt = new SessionKeyHost(session, put, new ExclusiveKeyRules(put.keyBytes()));
        Optional<SessionKeyHost> own;
        try {
            own = session.add(attempt);
        } catch (IllegalStateException closed) {
            fail(closed);
            return;
        }
        if (own.isEmpty()) {
            trying = attempt;
            Futures.whenDone(
                    attempt.managedKey().start(session.calls()),
                    (done, failure) -> mailbox.execute(() -> onTryEnded(attempt, failure)));
        } else if (isTimeUp) {
            result.complete(Optional.empty());
        } else {
            ownKey = own.get();
        }
    }

    private void onTryEnded(SessionKeyHost attempt, @Nullable Throwable failure) {
        trying = null;
        if (result.isDone()) {
            attempt.managedKey().discard();
            return;
        }
        Optional<ExclusiveKeyRules.Obstacle> obstacle = attempt.exclusiveRules().obstacle();
        if (failure != null) {
            onTryFailed(failure);
        } else if (obstacle.isPresent()) {
            isInDoubt |= attempt.managedKey().mayHaveWritten();
            waitFor(obstacle.get());
        } else if (!result.complete(Optional.of(attempt))) {
            attempt.managedKey().discard();
        }
    }

    private void waitFor(ExclusiveKeyRules.Obstacle obstacle) {
        if (obstacle.entry().leaseId() == 0) {
            fail(new RefusedException(
                    Reason.ALREADY_EXISTS,
                    put.keyBytes() + " cannot be claimed: it exists without a lease, so it never expires; delete it, or"
                            + " claim another key"));
        } else if (isTimeUp) {
            result.complete(Optional.empty());
        } else {
            retries.succeeded();
            watch.onKeySeen(obstacle.position());
            tryIfChanged();
        }
    }

    private void onTryFailed(Throwable failure) {
        isInDoubt |= WorkFailures.mayBeApplied(failure);
        boolean isRetryable =
                session.calls().isOutage(failure) || (!hasLimit && Refusals.isLateToken(failure, session.calls()));
        if (isTimeUp || !isRetryable) {
            fail(failure);
        } else {
            next = session.services().leases().after(retries.pauseAfter(failure), () -> mailbox.execute(this::tryNow));
        }
    }

    /** A key of the session is removed. */
    void onKeyRemoved(SessionKeyHost key) {
        if (key.name().equals(put.keyBytes())) {
            mailbox.execute(() -> {
                if (key.equals(ownKey)) {
                    tryNow();
                }
            });
        }
    }

    /**
     * Fails a waiting claim, through a try that the closed session refuses. A try that is under way ends with the
     * session, and reports its own outcome.
     */
    void onSessionClosed() {
        mailbox.execute(this::tryNow);
    }

    private void fail(Throwable failure) {
        result.completeExceptionally(isInDoubt ? WorkFailures.unknown(failure) : failure);
    }

    private void onInternalError(Throwable thrown) {
        if (!result.completeExceptionally(WorkFailures.internalError(toString(), thrown, Outcome.UNKNOWN))) {
            Futures.log(thrown);
        }
    }

    private void stop() {
        session.claims().remove(this);
        next.cancel();
        watch.stop();
        giveUpTry();
    }

    private void giveUpTry() {
        SessionKeyHost attempt = trying;
        if (attempt != null) {
            attempt.managedKey().discard();
        }
    }

    /** Returns how messages call the claim. */
    @Override
    public String toString() {
        return "the claim of " + put.keyBytes();
    }
}
