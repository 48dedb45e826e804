package dev.pinwheel.etcd.internal.v3.once;

import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The guard that one write uses: one from the pool, or a new one. Not thread-safe. */
final class WriteGuard {
    private final GuardPool pool;
    private final GuardLease leases;
    private Optional<String> name = Optional.empty();
    private long version;
    private @Nullable ManagedLease lease;
    private boolean isTaken;
    private @Nullable Consumer<Optional<GuardKey>> waiting;

    WriteGuard(GuardPool pool, GuardLease leases) {
        this.pool = pool;
        this.leases = leases;
    }

    /**
     * Asks the pool for a guard. {@code receiver} has to pass its argument to {@link #take} or to
     * {@link GuardPool#release}.
     */
    void request(Optional<Deadline> deadline, Consumer<Optional<GuardKey>> receiver) {
        waiting = receiver;
        pool.take(receiver, deadline);
    }

    /** Takes ownership of the guard from the pool, if there is one, and returns the write's initial state. */
    WriteState take(Optional<GuardKey> given) {
        isTaken = true;
        waiting = null;
        given.ifPresent(guard -> {
            name = Optional.of(guard.name());
            version = guard.version();
            lease = guard.lease();
        });
        long revision = given.map(GuardKey::revision).orElse(0L);
        return given.filter(GuardKey::needsReset).isPresent()
                ? WriteState.beginAfterRefusal(revision)
                : WriteState.begin(revision);
    }

    /** Returns false if the write has yet to choose a name for a new guard. */
    boolean hasName() {
        return name.isPresent();
    }

    String name() {
        return name.orElseThrow();
    }

    /** Returns the guard key's last known etcd version. */
    long version() {
        return version;
    }

    void onChanged() {
        version++;
    }

    long leaseId() {
        return lease == null ? 0 : lease.id();
    }

    /** Chooses an unused name for a new guard, which will be attached to the lease {@code granted}. */
    void assignName(ManagedLease granted) {
        lease = granted;
        name = Optional.of(leases.newName());
        version = 0;
    }

    /** Forgets the name of a lost guard, which is never used again. */
    void forgetName() {
        name = Optional.empty();
    }

    /** Discards the guard's lease and name, after etcd has reported the lease as not found. */
    void forgetLease() {
        if (lease != null) {
            leases.forget(lease);
            name = Optional.empty();
        }
    }

    /**
     * Returns the guard to the pool, unless it was lost. A guard whose creation is unconfirmed also goes back, because
     * its key may exist already. No write has used that guard, so the next write can safely finish making it.
     *
     * @param revision the revision of the guard's last change; 0 if the guard is lost or unfinished
     */
    void release(long revision, boolean needsReset) {
        boolean isUnfinished = hasName() && version == 0;
        endUse(
                (revision > 0 || isUnfinished) && lease != null
                        ? Optional.of(new GuardKey(name(), revision, version, lease, needsReset))
                        : Optional.empty());
    }

    /** Gives up the write's place in the pool or its queue. Does not return the guard, so no other write uses it. */
    void discard() {
        endUse(Optional.empty());
    }

    private void endUse(Optional<GuardKey> forNextWrite) {
        if (waiting != null) {
            pool.leave(waiting);
        } else if (isTaken) {
            isTaken = false;
            pool.release(forNextWrite);
        }
    }
}
