package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.List;
import java.util.Optional;

/**
 * A v3 store: the keys, their history and the leases.
 *
 * <p>It is deterministic: two stores that apply the same requests have the same content. Not thread-safe.
 */
public final class Store {
    private final EtcdVersion version;
    private final long minLeaseTtl;
    private Keys keys = new Keys();
    private History history = new History();
    private Leases leases = new Leases();
    private long revision = 1;
    private long compacted = -1;
    private boolean hasUncommitted;

    /**
     * Creates the empty store of a new cluster.
     *
     * @param minLeaseTtl in seconds
     */
    public Store(EtcdVersion version, long minLeaseTtl) {
        this.version = version;
        this.minLeaseTtl = minLeaseTtl;
    }

    /** Returns the revision of the last change. */
    public long revision() {
        return revision;
    }

    public Optional<Lease> lease(long id) {
        return leases.find(id);
    }

    public List<Lease> leases() {
        return leases.all();
    }

    /** Returns a lease's keys in sorted order, or an empty list if the lease does not exist. */
    public List<Bytes> keysOf(long lease) {
        return leases.keysOf(lease);
    }

    /** Replaces the contents with a copy of another store's. */
    public void recoverFrom(Store snapshot) {
        keys = snapshot.keys.copy();
        history = snapshot.history.copy();
        leases = snapshot.leases.copy();
        revision = snapshot.revision;
        compacted = snapshot.compacted;
    }

    EtcdVersion version() {
        return version;
    }

    Keys keys() {
        return keys;
    }

    History history() {
        return history;
    }

    /** Returns the value of a key before a change; empty if it did not exist or is compacted. */
    Optional<KeyValue> before(KeyValue change) {
        long previous = change.modRevision() - 1;
        return change.isCreation() || previous < compacted ? Optional.empty() : keys.at(change.key(), previous);
    }

    /** Returns the last compacted revision, which is still readable; -1 for none, as in etcd. */
    long compacted() {
        return compacted;
    }

    /** Returns the revision of the changes in the current transaction. */
    long nextRevision() {
        return revision + 1;
    }

    /** Returns the revision that the next operation of the current transaction sees. */
    long visibleRevision() {
        return hasUncommitted ? nextRevision() : revision;
    }

    /** Adds a change to the current transaction. */
    void add(Revisions revisions, KeyValue change) {
        leases.move(change.key(), revisions.current().map(KeyValue::lease).orElse(0L), change.lease());
        revisions.add(change);
        history.add(change);
        hasUncommitted = true;
    }

    /** Ends the current transaction, advancing the revision if anything changed. */
    void commit() {
        revision = visibleRevision();
        hasUncommitted = false;
    }

    void compact(long newCompacted) {
        compacted = newCompacted;
        keys.compact(history.upTo(newCompacted), newCompacted);
        history.removeBefore(newCompacted);
    }

    Lease grant(long id, long ttl) {
        Lease lease = new Lease(id, Math.max(ttl, minLeaseTtl));
        leases.add(lease);
        return lease;
    }

    void removeLease(long id) {
        leases.remove(id);
    }
}
