package dev.pinwheel.etcd.internal.v3.lease;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Futures;
import dev.pinwheel.etcd.internal.engine.Timer;
import dev.pinwheel.etcd.internal.stream.SerialExecutor;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.lease.KeyWrites.Answer;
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
    private final KeyWrites writes;
    private final Duration ttl;
    private final SerialExecutor steps = new SerialExecutor(Runnable::run, this::broke);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable WatchPosition position;

    // Only the steps use the fields below.
    private final Queue<KeyChange> changes = new ArrayDeque<>();
    private final Retries retries;
    private final KeyWatch watch;
    private final KeyReports reports;
    private KeyState state;
    private @Nullable KeptLease lease;
    private @Nullable CompletableFuture<?> request;
    private Timer.Task next = Timer.Task.NEVER;
    private boolean mayRead = true;
    private boolean isClosed;

    /** Writes nothing yet. */
    KeptKey(LeaseServices services, Calls calls, String namespace, Put put, Duration ttl) {
        Bytes key = put.keyBytes();
        this.leases = services.leases();
        this.random = services.random();
        this.calls = calls;
        this.writes = new KeyWrites(KvOperations.of(namespace), key);
        this.ttl = ttl;
        this.state = KeyState.of(key, put.valueBytes());
        this.retries = new Retries("writing the registration of " + key + " again", random);
        this.watch =
                new KeyWatch(services, writes.operations().watched(KeyRange.key(key), calls), steps, this::advance);
        this.reports = new KeyReports(calls.engine().events(), key);
    }

    /** Writes the key for the first time. If that fails or is cancelled, the registration ends. */
    CompletableFuture<Void> start() {
        CompletableFuture<Void> first = update(state.value(), calls);
        Futures.whenDone(first, (done, failure) -> {
            if (first.isCancelled()) {
                discard();
            }
        });
        return first;
    }

    /** Writes a value, whoever has written the key last. In an outage, tries again until the deadline for calls. */
    CompletableFuture<Void> update(Bytes value, Calls within) {
        KeyChange change = new KeyChange(value, new TimedRetries(within, random));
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
        return requireNonNull(position, "set by the first write");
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
            grant(within, change);
        } else if (change != null || state.needsWrite()) {
            write(lease, within, change);
        } else if (watch.isReadDue()) {
            watch.reading();
            send(calls.startInBackground(writes.read()), this::read, this::readFailed);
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

    private void grant(Calls within, @Nullable KeyChange change) {
        send(leases.grant(within, ttl), this::granted, failure -> fail(failure, change));
    }

    private void granted(KeptLease granted) {
        lease = granted;
        state = state.granted(granted.id());
        Futures.onSuccess(granted.loss(), reason -> steps.execute(() -> lost(granted, reason)));
    }

    /** Goes on even if the loss is known: when it was noticed, a write may have been under way. */
    private void lost(KeptLease which, String reason) {
        if (lease == which) {
            lease = null;
            state = state.leaseLost();
            reports.leaseLost(reason);
        }
        advance();
    }

    private void write(KeptLease with, Calls within, @Nullable KeyChange change) {
        Put put = Put.of(state.key(), change == null ? state.value() : change.value())
                .withLease(with.id());
        if (change != null) {
            change.sending();
        }
        send(
                within.startInBackground(mayRead ? writes.commit(state.write(put)) : writes.put(put)),
                answer -> answered(put, answer, change),
                failure -> writeFailed(put, with, failure, change));
    }

    private void answered(Put put, Answer answer, @Nullable KeyChange change) {
        if (!answer.isWritten() && answer.entry().equals(state.seen())) {
            throw new IllegalStateException("the server denies that the key is unchanged, but shows the same key");
        }
        retries.succeeded();
        sent(put, answer.isRepeated(), change);
        see(
                answer.isWritten() ? state.written(put, answer.position().revision()) : state.found(answer.entry()),
                answer);
        if (change != null && (answer.isWritten() || state.has(change.value()))) {
            reports.registered();
            change.done().complete(null);
        }
    }

    private void sent(Put put, boolean mayBeApplied, @Nullable KeyChange change) {
        if (mayBeApplied) {
            state = state.perhapsWritten(put.valueBytes());
        }
        if (change != null) {
            change.sent(mayBeApplied);
        }
    }

    private void read(Answer answer) {
        mayRead = true;
        see(state.found(answer.entry()), answer);
    }

    private void see(KeyState now, Answer answer) {
        if (answer.isWritten() || now.writtenAt() != state.writtenAt()) {
            position = new WatchPosition(ApiVersion.V3, answer.position().clusterId(), now.writtenAt());
        }
        state = now;
        reports.found(now.finding());
        if (mayRead) {
            watch.seenAt(answer.position());
        } else {
            cannotRead();
        }
    }

    private void cannotRead() {
        mayRead = false;
        reports.cannotRead();
        watch.refused();
    }

    private void readFailed(Throwable failure) {
        if (Refusals.is(failure, Reason.PERMISSION_DENIED)) {
            cannotRead();
        } else if (failure instanceof IllegalStateException) {
            fail(failure, null);
        } else {
            watch.failed();
        }
        advance();
    }

    private void writeFailed(Put put, KeptLease with, Throwable failure, @Nullable KeyChange change) {
        sent(put, Outcomes.mayBeApplied(failure), change);
        if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
            with.endedByEtcd();
            lost(with, "etcd has ended its lease");
        } else if (Refusals.is(failure, Reason.PERMISSION_DENIED) && mayRead) {
            mayRead = false; // A plain put shows which right is missing.
            advance();
        } else {
            mayRead |= Refusals.is(failure, Reason.PERMISSION_DENIED);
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
                : change.retries().pauseAfter(failure);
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
    private void failToStart(KeyChange first, Throwable failure) {
        if (lease != null && first.outcome() == Outcome.UNKNOWN && (state.seen().isPresent() || !mayRead)) {
            leases.letExpire(lease);
        }
        end(change -> failure);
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
            watch.stop();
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
        return "registration of " + writes.key();
    }
}
