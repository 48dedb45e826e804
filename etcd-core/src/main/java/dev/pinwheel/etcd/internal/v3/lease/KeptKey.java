package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.KeyWrites.Answer;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps a key in etcd: does what its {@link KeyState} decides, with one request at a time. Thread-safe. */
final class KeptKey {
    private final KeptLeases leases;
    private final RandomGenerator random;
    private final Calls calls;
    private final Put first;
    private final Duration ttl;
    private final Mailbox steps = new Mailbox(this::broke);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // Only the steps use the fields below.
    private final Queue<KeyChange> changes = new ArrayDeque<>();
    private final Retries retries;
    private final FollowedKey key;
    private final KeyReports reports;
    private @Nullable KeptLease lease;
    private @Nullable CompletableFuture<?> request;
    private Timer.Task next = Timer.Task.NEVER;
    private boolean isClosed;

    /** Writes nothing yet. */
    KeptKey(LeaseServices services, Calls calls, String namespace, Put put, Duration ttl) {
        this.leases = services.leases();
        this.random = services.random();
        this.calls = calls;
        this.first = put;
        this.ttl = ttl;
        this.retries = new Retries("writing the " + this + " again", calls, random);
        this.reports = new KeyReports(calls.engine().events(), put.keyBytes());
        KeyWrites writes = new KeyWrites(KvOperations.of(namespace), put.keyBytes());
        WatchedRange range = writes.operations().watched(KeyRange.key(put.keyBytes()), calls);
        this.key =
                new FollowedKey(writes, put.valueBytes(), new KeyWatch(services, range, steps, this::advance), reports);
    }

    /** Writes the key for the first time. If that fails or is cancelled, the registration ends. */
    CompletableFuture<Void> start() {
        CompletableFuture<Void> written = update(first.valueBytes(), calls);
        Futures.whenDone(written, (done, failure) -> {
            if (written.isCancelled()) {
                discard();
            }
        });
        return written;
    }

    /** Writes a value, also if another process has the key. In an outage, tries again until the deadline for calls. */
    CompletableFuture<Void> update(Bytes value, Calls within) {
        KeyChange change = new KeyChange(value, new Retries("writing the " + this, within, random));
        steps.execute(() -> {
            if (isClosed) {
                change.fail(closed());
            } else {
                changes.add(change);
                advance();
            }
        });
        return change.done();
    }

    Calls calls() {
        return calls;
    }

    /** Returns the position of the last write. */
    WatchPosition position() {
        return key.position();
    }

    private void advance() {
        if (isClosed || request != null) {
            return;
        }
        while (!changes.isEmpty() && changes.element().done().isDone()) {
            changes.remove();
        }
        KeyChange change = changes.peek();
        if (change == null && !reports.wasRegistered()) {
            return; // The first write was cancelled.
        }
        Calls within = change == null ? calls : change.retries().calls();
        if (lease == null) {
            send(leases.grant(within, ttl), this::granted, failure -> fail(failure, change));
        } else if (change != null || key.state().needsWrite()) {
            write(lease, within, change);
        } else {
            key.dueRead()
                    .ifPresent(read -> send(calls.startInBackground(read), key::read, failure -> {
                        key.readFailed(failure);
                        advance();
                    }));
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
                    } else if (answer instanceof KeptLease unused) {
                        leases.discard(unused);
                    }
                }));
    }

    private void granted(KeptLease granted) {
        lease = granted;
        key.granted(granted.id());
        Futures.onSuccess(granted.loss(), reason -> steps.execute(() -> lost(granted, reason)));
    }

    /** Goes on even if the loss is known: when it was noticed, a write may have been under way. */
    private void lost(KeptLease which, String reason) {
        if (lease == which) {
            lease = null;
            key.leaseLost(reason);
        }
        advance();
    }

    private void write(KeptLease with, Calls within, @Nullable KeyChange change) {
        Put put = Put.of(first.keyBytes(), change == null ? key.state().value() : change.value())
                .withLease(with.id());
        if (change != null) {
            change.sending();
        }
        send(
                within.startInBackground(key.write(put)),
                answer -> answered(put, answer, change),
                failure -> writeFailed(put, with, failure, change));
    }

    private void answered(Put put, Answer answer, @Nullable KeyChange change) {
        retries.succeeded();
        if (key.answered(put, answer) && change != null) {
            reports.registered();
            change.done().complete(null);
        } else if (change != null) {
            change.sent(answer.isRepeated());
        }
    }

    private void writeFailed(Put put, KeptLease with, Throwable failure, @Nullable KeyChange change) {
        if (change != null) {
            change.sent(Outcomes.mayBeApplied(failure));
        }
        if (key.writeFailed(put, failure)) {
            advance();
        } else if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
            with.endedByEtcd();
            lost(with, "etcd has ended its lease");
        } else {
            fail(failure, change);
        }
    }

    /** Tries again later. A caller who waits for a change gets a refusal at once, and an outage at the deadline. */
    private void fail(Throwable failure, @Nullable KeyChange change) {
        if (failure instanceof IllegalStateException clientClosed) {
            reports.ended(clientClosed);
            end(waiting -> clientClosed);
            return;
        }
        Optional<Duration> pause = change == null
                ? Optional.of(retries.pauseAfter(failure))
                : change.retries().pauseWithinDeadline(failure);
        if (change != null && pause.isEmpty()) {
            Throwable result = change.retries().result(failure);
            if (!reports.wasRegistered()) {
                failToStart(change, result);
                return;
            }
            change.fail(result);
        }
        next.cancel();
        next = leases.after(pause.orElse(Duration.ZERO), () -> steps.execute(this::advance));
    }

    /** If the write may have replaced a value, a revocation would leave neither the old nor the new one. */
    private void failToStart(KeyChange change, Throwable failure) {
        if (lease != null && change.outcome() == Outcome.UNKNOWN && key.mayHaveReplaced()) {
            leases.letExpire(lease);
        }
        end(waiting -> failure);
    }

    private void broke(Throwable thrown) {
        Futures.log(thrown);
        if (!isClosed) {
            end(change -> Outcomes.broken("the " + this, thrown, change.outcome()));
            reports.ended(Outcomes.broken("the " + this, thrown, Outcome.NOT_APPLIED));
        }
    }

    /** Deletes the key. The result completes when a member has answered, or the deadline for calls has passed. */
    CompletableFuture<Void> close() {
        discard();
        return ended;
    }

    /** Deletes the key in the background. */
    void discard() {
        steps.execute(() -> {
            if (!isClosed) {
                end(change -> closed());
            }
        });
    }

    /** A write that is under way needs the lease, so it cannot outlast the revocation. */
    private void end(Function<KeyChange, Throwable> reason) {
        isClosed = true;
        KeptLease last = lease;
        lease = null;
        try {
            next.cancel();
            key.close();
            if (request != null) {
                request.cancel(false);
            }
        } finally {
            if (last == null) {
                ended.complete(null);
            } else {
                Futures.whenDone(leases.end(last, calls), (isGone, failure) -> ended.complete(null));
            }
            changes.forEach(change -> change.fail(reason.apply(change)));
            changes.clear();
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException(this + " is closed; register the key again");
    }

    /** Returns how messages call the registration. */
    @Override
    public String toString() {
        return "registration of " + first.keyBytes();
    }

    ClientRuntime runtime() {
        return calls.engine().runtime();
    }
}
