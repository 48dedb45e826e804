package dev.pinwheel.etcd.v2.stats;

import static java.util.Objects.requireNonNull;

import java.net.URI;

/**
 * The number of operations on one member's store since the member started, including those that it replayed from its
 * log.
 *
 * <p>{@code gets} includes etcd's internal reads, such as the check on each key request of whether authentication is
 * enabled. etcd also counts some rejected operations as successful.
 *
 * @param gets reads
 * @param sets unconditional writes
 * @param creates writes that require the key not to exist
 * @param updates writes that require the key to exist
 * @param deletes unconditional deletions
 * @param compareAndSwaps writes that compare a value or index
 * @param compareAndDeletes deletions that compare a value or index
 * @param expired nodes that have expired
 * @param watchers watches that are open now
 * @param endpoint the endpoint that responded, as it was configured
 */
public record StoreStats(
        Count gets,
        Count sets,
        Count creates,
        Count updates,
        Count deletes,
        Count compareAndSwaps,
        Count compareAndDeletes,
        long expired,
        long watchers,
        URI endpoint) {

    /**
     * The number of operations of one kind.
     *
     * @param success successful operations
     * @param fail rejected operations
     */
    public record Count(long success, long fail) {}

    public StoreStats {
        requireNonNull(gets, "gets");
        requireNonNull(sets, "sets");
        requireNonNull(creates, "creates");
        requireNonNull(updates, "updates");
        requireNonNull(deletes, "deletes");
        requireNonNull(compareAndSwaps, "compareAndSwaps");
        requireNonNull(compareAndDeletes, "compareAndDeletes");
        requireNonNull(endpoint, "endpoint");
    }
}
