package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.hold.Hold;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyState.Finding;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules of an exclusive key: this process holds it from its creation until the first sign that someone else has
 * changed it. Thread-safe.
 */
final class ExclusiveKeyRules implements KeyRules {
    private final Bytes name;
    private volatile @Nullable Hold hold;

    ExclusiveKeyRules(Bytes name) {
        this.name = name;
    }

    @Override
    public boolean begin(KeyState state, Optional<ManagedLease> lease, Runnable whenLost) {
        KeyValue entry = state.seen().orElseThrow();
        if (lease.isEmpty() || !state.has(state.value())) {
            return false;
        }
        Hold begun = new Hold(toString(), state.key(), entry.createRevision(), lease.get());
        hold = begun;
        Futures.onSuccess(begun.loss(), _ -> whenLost.run());
        return true;
    }

    /** Returns the {@link Hold} that represents ownership of the key, or empty if the key has not been acquired yet. */
    Optional<Hold> hold() {
        return Optional.ofNullable(hold);
    }

    @Override
    public void onKeySeen(KeyState state) {
        Hold now = hold;
        if (now == null) {
            return;
        }
        if (state.seen().filter(entry -> entry.createRevision() == now.token()).isEmpty()) {
            now.lose("it was deleted");
        } else if (state.finding() == Finding.TAKEN) {
            now.lose("another process overwrote it");
        } else if (state.finding() != Finding.CURRENT) {
            now.lose("it reverted to an older value, possibly because a backup was restored");
        }
    }

    @Override
    public void onLeaseLost(String reason) {
        hold().ifPresent(now -> now.lose(reason));
    }

    @Override
    public boolean isLost() {
        return hold().flatMap(Hold::lossReason).isPresent();
    }

    @Override
    public void abort(Throwable reason) {
        hold().ifPresent(now -> now.lose(String.valueOf(reason.getMessage())));
    }

    /**
     * Closes the hold, unless it is lost. A lost hold stays open until the application closes it, because the holder
     * may still be working.
     */
    @Override
    public void close() {
        hold().ifPresent(now -> now.lossReason().ifPresentOrElse(now::lose, now::close));
    }

    @Override
    public RuntimeException closedException() {
        return hold().<RuntimeException>map(now -> now.exception(Outcome.NOT_APPLIED))
                .orElseGet(ManagedSession::closedException);
    }

    @Override
    public String toString() {
        return "exclusive key " + name;
    }
}
