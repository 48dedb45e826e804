package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.kv.LeasedGuard;
import dev.pinwheel.etcd.internal.v3.lease.LossActions;
import dev.pinwheel.etcd.v3.lease.ExclusiveKey;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** An exclusive key as the application has it. Thread-safe. */
final class HeldExclusiveKey implements ExclusiveKey, LeasedGuard {
    private static final String GONE = "it was deleted, or another process has written it";

    private final HeldSession session; // Stays open while the application has one of its keys.
    private final SessionKey key;
    private final KeyOwnership ownership;
    private final LossActions actions;
    private final UnclosedResources.Tracking tracking;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile boolean isLossReported;

    /** The stack trace of {@code openedHere} shows where the application has claimed the key. */
    HeldExclusiveKey(HeldSession session, KeyClaim.Won won, Throwable openedHere) {
        KeptSession kept = session.kept();
        this.session = session;
        this.key = won.key();
        this.ownership = won.ownership();
        this.actions = LossActions.after(ownership.loss(), kept.services().notices());
        UnclosedResources.Tracking tracked =
                kept.services().unclosed().track(this, "the " + ownership, won::discard, openedHere);
        this.tracking = tracked;
        Futures.onSuccess(key.gone(), gone -> tracked.closed());
        Futures.onSuccess(ownership.loss(), reason -> report(kept, won.key(), reason));
    }

    private static void report(KeptSession session, SessionKey key, String reason) {
        session.calls()
                .events()
                .lockLost(
                        text(key.name()),
                        "the " + key.kept(),
                        reason,
                        session.log().hasRoom());
    }

    private static String text(Bytes key) {
        return new String(key.toByteArray(), StandardCharsets.UTF_8);
    }

    @Override
    public long fencingToken() {
        if (!isHeld()) {
            throw ownership.exception(Outcome.NOT_APPLIED);
        }
        return ownership.token();
    }

    @Override
    public boolean isHeld() {
        boolean isHeld = ownership.isHeld();
        if (!isHeld) {
            isLossReported = true;
        }
        return isHeld;
    }

    @Override
    public void onLost(Runnable action) {
        actions.add(action);
    }

    @Override
    public void update(String value) {
        update(Bytes.utf8(value));
    }

    @Override
    public void update(Bytes value) {
        try {
            HeldRegistration.update(key.kept(), value);
        } catch (LockLostException lost) {
            isLossReported = true;
            throw lost;
        }
    }

    @Override
    public String guardKey() {
        return text(guardKeyBytes());
    }

    @Override
    public Bytes guardKeyBytes() {
        return key.writes().key();
    }

    @Override
    public long guardLease() {
        return ownership.leaseId();
    }

    @Override
    public LockLostException lost(Outcome outcome) {
        isLossReported = true;
        ownership.lose(GONE);
        return ownership.exception(outcome);
    }

    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        tracking.closed();
        actions.close();
        CompletableFuture<Boolean> release = key.kept().close();
        key.kept().calls().runtime().awaitEnd(release);
        boolean isNews = ownership.lossReason().isEmpty() && !release.join();
        if (isNews) {
            report(session.kept(), key, GONE);
        }
        if ((isNews || ownership.lossReason().isPresent()) && !isLossReported) {
            throw new LockLostException(
                    "the " + this + " was lost before it was closed, so another process may have worked at the same"
                            + " time: " + ownership.lossReason().orElse(GONE),
                    Outcome.NOT_APPLIED);
        }
    }

    /** Deletes the key in the background, because the application has never got it. */
    void discard() {
        tracking.closed();
        key.kept().discard();
    }

    /** Returns how messages call the key. */
    @Override
    public String toString() {
        return ownership.toString();
    }
}
