package dev.pinwheel.etcd.internal.v3.session;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.v3.lease.KeptLease;
import dev.pinwheel.etcd.internal.v3.session.KeyState.Finding;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this process holds an exclusive key: from its creation until the first sign that someone else has
 * changed it. Thread-safe.
 */
final class KeyOwnership {

    /** The key that was in the way, as a response has shown it. */
    record Obstacle(KeyValue entry, WatchPosition position) {}

    private record Held(KeptLease lease, long token) {}

    private final Bytes key;
    private final CompletableFuture<String> loss = new CompletableFuture<>();
    private volatile @Nullable Held held;
    private volatile @Nullable Obstacle obstacle;
    private volatile boolean isClosed;

    KeyOwnership(Bytes key) {
        this.key = key;
    }

    /** etcd has answered the first write, and has the key. Returns whether it is that of this process. */
    boolean begin(KeyState state, @Nullable KeptLease lease, WatchPosition position) {
        KeyValue entry = state.seen().orElseThrow();
        if (lease == null || !state.has(state.value())) {
            obstacle = new Obstacle(entry, position);
            return false;
        }
        held = new Held(lease, entry.createRevision());
        return true;
    }

    /** Returns why the ownership has not begun. */
    Optional<Obstacle> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** Returns whether the key as it was last seen ends the ownership, or something else has. */
    boolean endsWith(KeyState state) {
        if (held == null) {
            return false;
        }
        if (state.seen().filter(entry -> entry.createRevision() == token()).isEmpty()) {
            lose("it was deleted");
        } else if (state.finding() == Finding.TAKEN) {
            lose("another process has written it");
        } else if (state.finding() != Finding.CURRENT) {
            lose("it has an older value, as after a restore");
        }
        return loss.isDone() || isClosed;
    }

    /** Ends an ownership that has begun. A lost lease takes the key with it, so it is the better reason. */
    void lose(String reason) {
        Held now = held;
        if (now != null && !isClosed) {
            loss.complete(now.lease().lossReason().orElse(reason));
        }
    }

    /**
     * Completes with the reason when the key is lost, never after {@link #close}. What depends on it must not block.
     */
    CompletableFuture<String> loss() {
        return loss;
    }

    /** Returns the reason as soon as {@link #isHeld} is false because of a loss. Calls nothing that can block. */
    Optional<String> lossReason() {
        Held now = held;
        return Optional.ofNullable(loss.getNow(null))
                .or(() ->
                        now == null || isClosed ? Optional.empty() : now.lease().lossReason());
    }

    boolean hasBegun() {
        return held != null;
    }

    boolean isHeld() {
        Held now = held;
        return now != null && now.lease().isAlive() && !loss.isDone() && !isClosed;
    }

    long token() {
        return requireNonNull(held, "set by begin").token();
    }

    long leaseId() {
        return requireNonNull(held, "set by begin").lease().id();
    }

    /** Ends the ownership without a loss, unless there has been one. */
    void close() {
        if (held != null && !isHeld()) {
            lossReason().ifPresent(this::lose);
        }
        isClosed = true;
    }

    LockLostException exception(Outcome outcome) {
        return new LockLostException(
                "the " + this + " is no longer held, and another process may hold it: "
                        + lossReason().orElse("it was closed"),
                outcome);
    }

    /** Returns how messages call the key. */
    @Override
    public String toString() {
        return "exclusive key " + key;
    }
}
