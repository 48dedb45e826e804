package dev.pinwheel.etcd.internal.v3.lease;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.lease.KeyWrites.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key of a registration as the client knows it. Passes each response on to its {@link KeyState}, its watch and its
 * reports. Only the steps of the registration call it, except for {@link #position}.
 */
final class FollowedKey {
    private final KeyWrites writes;
    private final KeyWatch watch;
    private final KeyReports reports;
    private volatile @Nullable WatchPosition position;
    private KeyState state;
    private boolean mayRead = true;

    FollowedKey(KeyWrites writes, Bytes value, KeyWatch watch, KeyReports reports) {
        this.writes = writes;
        this.watch = watch;
        this.reports = reports;
        this.state = KeyState.of(writes.key(), value);
    }

    KeyState state() {
        return state;
    }

    /** Returns the position of the last write. */
    WatchPosition position() {
        return requireNonNull(position, "set by the first write");
    }

    void granted(long leaseId) {
        state = state.granted(leaseId);
    }

    void leaseLost(String reason) {
        state = state.leaseLost();
        reports.leaseLost(reason);
    }

    /** Returns the request that writes the key. */
    ApiCall<Answer> write(Put put) {
        return mayRead ? writes.commit(state.write(put)) : writes.put(put);
    }

    /** Whether a write may have replaced a value, if it was applied. */
    boolean mayHaveReplaced() {
        return state.seen().isPresent() || !mayRead;
    }

    /** etcd has answered a write. Returns whether it has the value now. */
    boolean answered(Put put, Answer answer) {
        if (answer.isWritten()) {
            see(state.written(put, answer.position().revision()), answer);
            return true;
        }
        if (answer.entry().equals(state.seen())) {
            throw new IllegalStateException("the server denies that the key is unchanged, but shows the same key");
        }
        see((answer.isRepeated() ? state.perhapsWritten(put.valueBytes()) : state).found(answer.entry()), answer);
        return state.has(put.valueBytes());
    }

    /** A write has failed. Returns whether to try a plain put now, which shows whether only reading is denied. */
    boolean writeFailed(Put put, Throwable failure) {
        if (Outcomes.mayBeApplied(failure)) {
            state = state.perhapsWritten(put.valueBytes());
        }
        if (!Refusals.is(failure, Reason.PERMISSION_DENIED)) {
            return false;
        }
        mayRead = !mayRead;
        return !mayRead;
    }

    /** Returns the request that reads the key, if that is due. The caller has to send it. */
    Optional<ApiCall<Answer>> dueRead() {
        return watch.beginRead() ? Optional.of(writes.read()) : Optional.empty();
    }

    void read(Answer answer) {
        mayRead = true;
        see(state.found(answer.entry()), answer);
    }

    void readFailed(Throwable failure) {
        if (Refusals.is(failure, Reason.PERMISSION_DENIED)) {
            cannotRead();
        } else {
            watch.failed();
        }
    }

    /** Stops watching the key. */
    void close() {
        watch.stop();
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
}
