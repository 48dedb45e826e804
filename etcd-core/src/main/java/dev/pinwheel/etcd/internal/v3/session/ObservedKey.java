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
 * The observed state of a {@link ManagedKey}. Passes each response on to the key's {@link KeyState}, watch and rules.
 * Only the key's mailbox calls it, except for {@link #position}.
 */
final class ObservedKey {
    private record Write(Put put, CompletableFuture<Answer> answer) {}

    private final KeyHost host;
    private final KeyWatch watch;
    private final KeyRules rules;
    private final KeyPermissions permissions = new KeyPermissions();
    private volatile @Nullable WatchPosition position;
    private KeyState state;
    private boolean isAttaching; // Whether a write in flight would attach the key to the lease.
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
        return requireNonNull(position, "the key has not been written yet");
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
     * Makes a new update conditional again if read permission was denied and is due to be retested. The periodic read
     * normally retests it, but frequent updates can starve that read.
     */
    void onUpdateBegins() {
        if (!permissions.mayRead() && watch.beginCheck()) {
            permissions.assumeReadAllowed();
        }
    }

    /**
     * Writes the key conditionally if the user has read permission, and otherwise with a plain put.
     *
     * @param calls sends the plain put if there is no {@code caller}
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

    /** Returns whether a write in flight would attach the key to the lease. */
    boolean isAttaching() {
        return isAttaching;
    }

    /**
     * Records the result of the write in flight when it arrives, and then runs an action in the mailbox. Does not
     * notify the watch or the rules, because the key is closed.
     */
    void afterWrite(Executor mailbox, Runnable action) {
        Write write = requireNonNull(lastWrite, "no write has been started");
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

    /** Returns whether a delayed write could still create the key, or attach it to the current lease. */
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

    /** Returns whether the key may have existed before the write, so that the write may have replaced a value. */
    boolean mayHaveReplaced() {
        return state.seen().isPresent() || !permissions.mayRead();
    }

    /** Records the response to a write. Returns whether the key now has the put's value. */
    boolean onWriteResponse(Put put, Answer answer) {
        onWriteEnded(answer.isRepeated());
        permissions.forgetWriteCheck();
        if (answer.isWritten()) {
            updateState(state.written(put, answer.position().revision()), answer);
            return true;
        }
        if (answer.entry().equals(state.seen())) {
            throw new IllegalStateException("the server reported that the key had changed, but returned it unchanged");
        }
        updateState(
                (answer.isRepeated() ? state.perhapsWritten(put.valueBytes()) : state).found(answer.entry()), answer);
        return state.has(put.valueBytes());
    }

    /**
     * Records a failed write. Returns true if only read permission may be missing, in which case the caller should
     * retry immediately.
     */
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
        updateState(state.found(answer.entry()), answer);
    }

    void onReadFailed(Throwable failure) {
        if (!host.isShared() && Refusals.is(failure, Reason.PERMISSION_DENIED)) {
            onReadDenied();
        } else {
            watch.onFailure();
        }
    }

    private void updateState(KeyState now, Answer answer) {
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
