package dev.pinwheel.etcd.internal.v3.session;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.hold.KeyWatch;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import dev.pinwheel.etcd.internal.v3.session.KeyRequests.Answer;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The key of a registration as the client knows it. Passes each response on to its {@link KeyState}, its watch and its
 * rules. Only the steps of the registration call it, except for {@link #position}.
 */
final class ObservedKey {
    private record Write(Put put, CompletableFuture<Answer> answer) {}

    private final KeyHost host;
    private final KeyWatch watch;
    private final KeyRules rules;
    private final KeyPermissions permissions = new KeyPermissions();
    private volatile @Nullable WatchPosition position;
    private KeyState state;
    private boolean isAttaching; // A write is under way that would attach the key to the lease.
    private boolean isAttachingInDoubt;
    private @Nullable Write lastWrite;

    ObservedKey(KeyHost host, Bytes value, KeyWatch watch, KeyRules rules) {
        this.host = host;
        this.watch = watch;
        this.rules = rules;
        this.state = KeyState.of(host.requests().key(), value);
    }

    KeyState state() {
        return state;
    }

    /** Returns the position of the last write. */
    WatchPosition position() {
        return requireNonNull(position, "set by the first write");
    }

    void onLeaseGranted(long leaseId) {
        state = state.granted(leaseId);
        isAttachingInDoubt = false;
        permissions.forgetWriteCheck();
    }

    void onLeaseLost(String reason) {
        state = state.leaseLost();
        rules.onLeaseLost(reason);
    }

    KeyPermissions permissions() {
        return permissions;
    }

    /**
     * Lets an update that begins test the right to read, by having a condition. Frequent updates could otherwise leave
     * no time for the regular read that tests it.
     */
    void onUpdateBegins() {
        if (!permissions.mayRead() && watch.beginCheck()) {
            permissions.assumeReadAllowed();
        }
    }

    /**
     * Writes the key.
     *
     * @param calls for a plain put for which no caller waits
     */
    CompletableFuture<Answer> write(Put put, ManagedLease lease, Optional<Calls> caller, Calls calls) {
        isAttaching =
                state.seen().filter(entry -> entry.leaseId() == lease.id()).isEmpty();
        CompletableFuture<Answer> answer = permissions.mayRead()
                ? host.write(state, put, lease, caller)
                : caller.orElse(calls).startInBackground(host.requests().put(put));
        lastWrite = new Write(put, answer);
        return answer;
    }

    /** Whether a write is under way that would attach the key to the lease. */
    boolean isAttaching() {
        return isAttaching;
    }

    /** Notes how the write that is under way ends, without a watch or a report. Then runs an action, as a step. */
    void afterWrite(Executor mailbox, Runnable action) {
        Write write = requireNonNull(lastWrite, "set when the write began");
        Futures.whenDone(
                write.answer(),
                (answer, failure) -> mailbox.execute(() -> {
                    if (failure == null) {
                        onWriteEnded(answer.isRepeated());
                        state = answer.isWritten()
                                ? state.written(write.put(), answer.position().revision())
                                : state.found(answer.entry());
                    } else {
                        noteFailure(write.put(), failure);
                    }
                    action.run();
                }));
    }

    /** Whether a write may still be applied that does not need the key to be on the present lease. */
    boolean mayArriveLate() {
        return isAttaching || isAttachingInDoubt;
    }

    private void noteFailure(Put put, Throwable failure) {
        onWriteEnded(WorkFailures.mayArriveLate(failure));
        if (WorkFailures.mayBeApplied(failure)) {
            state = state.perhapsWritten(put.valueBytes());
        }
    }

    private void onWriteEnded(boolean hasLateCopy) {
        isAttachingInDoubt |= isAttaching && hasLateCopy;
        isAttaching = false;
    }

    /** Whether a write may have replaced a value, if it was applied. */
    boolean mayHaveReplaced() {
        return state.seen().isPresent() || !permissions.mayRead();
    }

    /** etcd has answered a write. Returns whether it has the value now. */
    boolean onWriteResponse(Put put, Answer answer) {
        onWriteEnded(answer.isRepeated());
        permissions.forgetWriteCheck();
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

    /** A write has failed. Returns whether to go on at once, to find out whether only reading is denied. */
    boolean onWriteFailed(Put put, Throwable failure) {
        noteFailure(put, failure);
        if (host.isShared() || !Refusals.is(failure, Reason.PERMISSION_DENIED)) {
            permissions.forgetWriteCheck();
            return false;
        }
        return permissions.onWriteDenied();
    }

    void onReadResponse(Answer answer) {
        permissions.assumeReadAllowed();
        see(state.found(answer.entry()), answer);
    }

    void onReadFailed(Throwable failure) {
        if (!host.isShared() && Refusals.is(failure, Reason.PERMISSION_DENIED)) {
            onReadDenied();
        } else {
            watch.onFailure();
        }
    }

    private void see(KeyState now, Answer answer) {
        if (answer.isWritten() || now.writtenAt() != state.writtenAt()) {
            position = new WatchPosition(ApiVersion.V3, answer.position().clusterId(), now.writtenAt());
        }
        state = now;
        rules.onKeySeen(now);
        if (permissions.mayRead()) {
            watch.onKeySeen(answer.position());
        } else {
            onReadDenied();
        }
    }

    private void onReadDenied() {
        permissions.onReadDenied();
        rules.cannotRead();
        watch.onReadDenied();
    }
}
