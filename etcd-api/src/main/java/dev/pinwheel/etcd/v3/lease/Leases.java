package dev.pinwheel.etcd.v3.lease;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.List;

/**
 * Keys that disappear when their owner does.
 *
 * <p>A time to live is rounded up to whole seconds, and must be positive. etcd raises it to its minimum, which is 2 s
 * by default.
 *
 * <p>Every method can throw an {@link dev.pinwheel.etcd.EtcdException}. If no member answers, {@code register},
 * {@code openSession}, {@code grant} and {@code grantOnce} try again until the deadline for calls, unless no member has
 * ever answered this client. Thread-safe.
 *
 * <p>If a grant gets no response, {@code grant} and {@code grantOnce} ask for another lease, with a new id, and fail
 * with the outcome {@code UNKNOWN} if they get none. So any call that needs a new lease can leave behind a lease
 * without keys, which expires by itself. {@code revoke} is retried, too. If an attempt of {@code renew} or
 * {@code keepAlive} may have reached etcd, the call fails with {@code NOT_APPLIED} only if etcd refuses it.
 */
public interface Leases {

    /**
     * Keeps a key in etcd while this process lives. For service registries. Replaces the value if the key exists.
     *
     * <p>The client watches the key. If its lease is lost, or it is deleted or has an older value, as after a restore,
     * the client reports that to {@link dev.pinwheel.etcd.ClientListener#registrationLost} and writes it again. If
     * another process has written the key, the client reports that, and waits until the key is absent. If etcd refuses
     * the write, the client logs a warning and goes on trying.
     *
     * <p>Watching needs the permission to read the key. Without it, the client logs one warning, and writes the key
     * again only after its lease was lost. It then overwrites the key, even if another process has written it.
     *
     * <p>If this fails with the outcome {@code UNKNOWN} and may have replaced a value, the key stays until {@code ttl}
     * has passed. An interrupt or a cancellation deletes the key if it was written, as closing the registration does.
     * Its outcome is {@code UNKNOWN}, too.
     *
     * <pre>{@code
     * Put address = Put.of("services/web/7", "10.0.0.7:8080");
     * try (Registration me = etcd.leases().register(address, Duration.ofSeconds(10))) {
     *     serve();
     * }
     * }</pre>
     *
     * <p>If someone deletes the key while a write of it is delayed, the key can come back with an older value, until
     * the client notices that and writes the current value. If the user loses its permission for the key twice within a
     * few requests, the registration can overwrite what another process has written.
     *
     * @param put the key and its first value, without a lease
     * @param ttl how long the key remains after the process has died
     * @throws IllegalArgumentException if {@code put} has a lease or a time to live of its own
     */
    @CheckReturnValue
    Registration register(Put put, Duration ttl);

    /**
     * Opens a session: one lease for many registered or exclusive keys.
     *
     * @param ttl how long the keys remain after the process has died
     */
    @CheckReturnValue
    default Session openSession(Duration ttl) {
        throw new UnsupportedOperationException("this implementation of Leases has no sessions");
    }

    /** Grants a lease and keeps it alive. */
    @CheckReturnValue
    Lease grant(Duration ttl);

    /**
     * Keeps an existing lease alive, for example after a restart.
     *
     * <p>Each call returns a new handle. If one of this client's handles of a lease is closed or lost, the others count
     * as lost at once, and the client revokes the lease. {@link Lease#detach()} ends only its own handle.
     *
     * <p>Use this only for a lease from {@link #grant} or {@link #grantOnce}. For the lease of {@link Put#withTtl}, or
     * of another etcd client, the grant may have been sent twice with the same id. If someone revokes such a lease and
     * the delayed copy then arrives, etcd creates the lease again without its keys, so renewals succeed and report no
     * loss.
     *
     * @throws dev.pinwheel.etcd.RefusedException if the lease does not exist
     */
    @CheckReturnValue
    Lease keepAlive(long id);

    /** Grants a lease that the client does not keep alive, and returns its id. */
    @CheckReturnValue
    long grantOnce(Duration ttl);

    /**
     * Renews a lease once: its time to live begins again.
     *
     * <p>As with {@link #keepAlive}, the lease should come from {@link #grant} or {@link #grantOnce}.
     *
     * @throws dev.pinwheel.etcd.RefusedException if the lease does not exist
     */
    void renew(long id);

    /**
     * Ends a lease, which deletes its keys. If this client keeps the lease alive, the lease counts as lost afterwards,
     * unless the call has failed with the outcome {@code NOT_APPLIED}.
     *
     * @throws dev.pinwheel.etcd.RefusedException if the lease does not exist
     */
    void revoke(long id);

    /**
     * Returns how long a lease will live if it is not renewed, and its keys.
     *
     * <p>etcd refuses this to a user who may not read each of the keys. {@link #times} has no such limit.
     *
     * @throws dev.pinwheel.etcd.RefusedException if the lease does not exist
     */
    TimeToLive timeToLive(long id);

    /**
     * Returns how long a lease will live if it is not renewed.
     *
     * @throws dev.pinwheel.etcd.RefusedException if the lease does not exist
     */
    default Times times(long id) {
        TimeToLive all = timeToLive(id);
        return new Times(all.granted(), all.remaining());
    }

    /** Returns the ids of all leases in the cluster. */
    List<Long> list();

    /**
     * The state of a lease.
     *
     * @param granted the time to live after each renewal
     * @param remaining what is left of it, in whole seconds
     * @param keys the keys that etcd deletes when the lease ends; those outside of the client's namespace are left out
     */
    record TimeToLive(Duration granted, Duration remaining, List<Bytes> keys) {

        /** Copies the list. */
        public TimeToLive {
            requireNonNull(granted, "granted");
            requireNonNull(remaining, "remaining");
            keys = List.copyOf(keys);
        }
    }

    /**
     * The times of a lease.
     *
     * @param granted the time to live after each renewal
     * @param remaining what is left of it, in whole seconds
     */
    record Times(Duration granted, Duration remaining) {

        /** Checks that both are given. */
        public Times {
            requireNonNull(granted, "granted");
            requireNonNull(remaining, "remaining");
        }
    }

    /**
     * A key that the client keeps in etcd. Thread-safe.
     *
     * <p>It lives until it, its session or its client is closed, even if the application no longer refers to it.
     */
    interface Registration extends AutoCloseable {

        /**
         * Writes another text to the same key, even if another process has written it last. No attempt of an earlier
         * update can overwrite it, if the user may read the key.
         */
        void update(String value);

        /** Writes other bytes to the same key, as {@link #update(String)} does. */
        void update(Bytes value);

        /**
         * Returns the position of the last write of the key, for example to wait until a mirror has it:
         *
         * <pre>{@code
         * mirror.await(registration.position());
         * }</pre>
         */
        default WatchPosition position() {
            throw new UnsupportedOperationException("this registration does not know its position");
        }

        /**
         * Deletes the key. Closing twice does nothing.
         *
         * <p>Waits for etcd at most for the deadline for calls, and at most 3 s if the cluster serves nothing. The
         * client then goes on trying until it is closed. If it does not succeed, the key ends with its lease.
         */
        @Override
        void close();
    }
}
