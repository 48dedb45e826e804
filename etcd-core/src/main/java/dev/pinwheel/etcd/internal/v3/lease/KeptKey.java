package dev.pinwheel.etcd.internal.v3.lease;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Keeps a key in etcd: writes it with a lease, and again with another one if that was lost. Thread-safe. */
final class KeptKey {
    private final LeaseServices services;
    private final Calls calls;
    private final KvOperations operations;
    private final Bytes key;
    private final Duration ttl;
    private final SerialExecutor steps = new SerialExecutor(Runnable::run);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable WatchPosition position;

    // Only the steps use the fields below.
    private final Queue<Change> changes = new ArrayDeque<>();
    private final Retries retries;
    private Bytes value;
    private boolean isWritten;
    private boolean isLost;
    private @Nullable KeptLease lease;
    private boolean isBusy;
    private boolean isClosed;
    private Timer.Task next = Timer.Task.NEVER;

    /** A value that a caller wants to write, and waits for until the deadline. */
    private record Change(Bytes value, TimedRetries retries, CompletableFuture<Void> done) {}

    private KeptKey(
            LeaseServices services, Calls calls, KvOperations operations, Bytes key, Bytes value, Duration ttl) {
        this.services = services;
        this.calls = calls;
        this.operations = operations;
        this.key = key;
        this.value = value;
        this.ttl = ttl;
        this.retries = new Retries("writing the registration of " + key + " again", services.random());
    }

    static KeptKey of(LeaseServices services, Calls calls, String namespace, Put put, Duration ttl) {
        if (put.keepsValue()) {
            throw new IllegalArgumentException(
                    put + " keeps the value, but a registration writes one; give it with Put.of");
        }
        if (put.leaseId() != 0 || put.keepsLease() || put.ttl().isPresent()) {
            throw new IllegalArgumentException(
                    put + " has a lease or a time to live, but register() grants the lease; pass a Put without one");
        }
        return new KeptKey(
                services, calls, KvOperations.of(namespace), put.keyBytes(), put.valueBytes(), Ttl.require(ttl));
    }

    /** Writes the key for the first time. If that fails, nothing remains. */
    CompletableFuture<Void> start() {
        CompletableFuture<Void> first = update(value, calls);
        Futures.whenDone(first, (done, failure) -> {
            if (failure != null) {
                discard();
            }
        });
        return first;
    }

    /** Writes a value. In an outage, tries again until the deadline for calls. */
    CompletableFuture<Void> update(Bytes newValue, Calls within) {
        Change change = new Change(newValue, new TimedRetries(within, services.random()), new CompletableFuture<>());
        steps.execute(() -> {
            changes.add(change);
            advance();
        });
        return change.done();
    }

    Calls calls() {
        return calls;
    }

    /** Returns the position of the last write. */
    WatchPosition position() {
        return requireNonNull(position, "set by the first write");
    }

    private void advance() {
        if (isClosed) {
            refuseChanges(new IllegalStateException(this + " is closed; register the key again"));
        }
        if (isBusy) {
            return;
        }
        KeptLease current = lease;
        Change change = changes.peek();
        Calls within = change == null ? calls : change.retries().calls();
        if (isClosed) {
            end(current);
        } else if (current == null) {
            grant(within);
        } else if (change != null) {
            write(current, change.value(), within);
        } else if (!isWritten) {
            write(current, value, within);
        }
    }

    private void refuseChanges(RuntimeException reason) {
        changes.forEach(change -> change.done().completeExceptionally(reason));
        changes.clear();
    }

    private void grant(Calls within) {
        isBusy = true;
        Futures.whenDone(
                services.leases().grant(within, ttl),
                (granted, failure) -> steps.execute(() -> {
                    isBusy = false;
                    if (failure != null) {
                        fail(failure);
                        return;
                    }
                    lease = granted;
                    isWritten = false;
                    Futures.onSuccess(granted.loss(), reason -> steps.execute(() -> lost(granted, reason)));
                    advance();
                }));
    }

    /** Goes on even if the loss is known: when it was noticed, a write may have been under way. */
    private void lost(KeptLease which, String reason) {
        if (lease == which) {
            lease = null;
            if (position != null && !isLost && !isClosed) {
                isLost = true;
                calls.engine().events().registrationLost(key, reason);
            }
        }
        advance();
    }

    private void write(KeptLease with, Bytes written, Calls within) {
        isBusy = true;
        Put put = Put.of(key, written).withLease(with.id());
        CompletableFuture<Put.Result> sent = within.startInBackground(operations.put(put));
        Futures.whenDone(
                sent,
                (result, failure) -> steps.execute(() -> {
                    isBusy = false;
                    if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
                        with.endedByEtcd();
                        lost(with, "etcd has ended its lease");
                    } else if (failure != null) {
                        fail(failure);
                    } else {
                        written(written, result.position());
                    }
                }));
    }

    private void written(Bytes now, WatchPosition where) {
        position = where;
        value = now;
        isWritten = true;
        retries.succeeded();
        if (isLost && lease != null) {
            isLost = false;
            calls.engine().events().registrationRestored(key);
        }
        Change done = changes.peek();
        if (done != null && done.value().equals(now)) {
            changes.remove().done().complete(null);
        }
        advance();
    }

    /** Tries again later. A caller who waits for a change gets a refusal at once, and an outage at the deadline. */
    private void fail(Throwable failure) {
        if (failure instanceof IllegalStateException closed) {
            isClosed = true; // Like the client.
            refuseChanges(closed);
        }
        if (isClosed) {
            advance();
            return;
        }
        Change change = changes.peek();
        Duration pause;
        if (change == null) {
            pause = retries.pauseAfter(failure);
        } else {
            pause = change.retries().pauseAfter(failure).orElse(Duration.ZERO);
            if (pause.isZero()) {
                changes.remove().done().completeExceptionally(change.retries().result(failure));
            }
        }
        next.cancel();
        next = services.leases().after(pause, () -> steps.execute(this::advance));
    }

    /** Deletes the key. The result completes when a member has answered, or the deadline for calls has passed. */
    CompletableFuture<Void> close() {
        discard();
        return ended;
    }

    /** Deletes the key in the background. */
    void discard() {
        steps.execute(() -> {
            isClosed = true;
            next.cancel();
            advance();
        });
    }

    private void end(@Nullable KeptLease last) {
        lease = null;
        if (last == null) {
            ended.complete(null);
        } else {
            isBusy = true;
            Futures.onSuccess(services.leases().end(last, calls), done -> ended.complete(null));
        }
    }

    /** Returns how messages call the registration. */
    @Override
    public String toString() {
        return "registration of " + key;
    }
}
