package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What {@code etcd-recipes} needs of a client beyond its public API: its clock and threads, and its leases and locks.
 * The engine's threads complete the futures, so their stages must not block. Thread-safe.
 *
 * <p>The recipes refuse a client of another version, so this interface may change.
 */
public interface RecipeSupport {

    /** The time for a wait without a limit. */
    long FOR_EVER = Long.MAX_VALUE;

    /** Refuses the recipes of version 0.3, which begin here and do not check the client's version themselves. */
    @SuppressWarnings("DoNotCallSuggester") // Only their class files call it.
    static RecipeSupport of(EtcdClient etcd) {
        throw new IllegalStateException("etcd-recipes 0.3 needs a client of the same version, but found a later one;"
                + " import the BOM dev.pinwheel.etcd:etcd-bom, and declare Pinwheel's artifacts without versions");
    }

    /** Returns the support of a client or of a view. A wrapper of the client has to pass {@code locks()} on. */
    static RecipeSupport forClient(EtcdClient etcd) {
        if (etcd.locks() instanceof OfLocks locks) {
            return locks.forRecipes();
        }
        throw new IllegalArgumentException(etcd.getClass().getName() + " is not a client of Pinwheel; pass one from"
                + " EtcdClient.builder(), and in tests connect it to etcd-embedded");
    }

    /** Returns the prefix of the view's keys. */
    String namespace();

    /** Returns the one object of a type that all views of the client share. */
    <T> T perClient(Class<T> type, Supplier<T> first);

    /** Returns a reading of a monotonic clock. */
    long nanoTime();

    /** Returns the client's generator. */
    RandomGenerator random();

    /** Returns a daemon thread that has not started. */
    Thread newThread(String name, Runnable work);

    /** Waits until a future has ended in any way. Returns false if the time is over before. */
    boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;

    /** Waits until a future has ended in any way. An interrupt stays set, and does not end the wait. */
    void awaitEnd(CompletableFuture<?> future);

    /** Returns the deadline for a request of a wait that has so much time left; empty for the usual one. */
    Optional<Duration> deadlineWithin(Duration left);

    /** Returns whether a repetition can succeed without a change of the application, as after an outage. */
    boolean isRetryable(EtcdException failure);

    /**
     * Returns the pauses between the attempts of some work.
     *
     * @param isLogged whether the log reports lasting failures, because no caller gets them
     */
    Pauses pauses(String work, boolean isLogged);

    /** Completes when a key that was there at a revision is deleted, or may be. Cancel it to stop watching. */
    CompletableFuture<Void> deletionIn(KeyRange range, long revision);

    /**
     * Waits for a new lease.
     *
     * @param deadline empty for the usual one, here and in the methods of the lease
     */
    OwnLease lease(Duration ttl, Optional<Duration> deadline);

    /** Returns a lease that an earlier lock has left without keys, or waits for a new one. */
    OwnLease idleOrNewLease(Duration ttl, Optional<Duration> deadline);

    /** Returns whether the client is closed, or is closing. */
    boolean isClosed();

    /** Completes while the client closes, once no lock can be acquired. Its stages stay until then. */
    CompletableFuture<?> closing();

    /** Tells the listeners what the application's code has thrown. */
    void callbackFailed(Throwable failure);

    /** The locks of a client. */
    interface OfLocks {

        /** Returns the support with the same namespace and deadline. */
        RecipeSupport forRecipes();
    }

    /** A lock of a recipe that guards writes as the client's lock inside it does. */
    interface Wrapper {

        /** Returns what an {@link OwnLease} has made. */
        Lock wrapped();
    }

    /** Growing pauses. Not thread-safe. */
    interface Pauses {

        /** Returns a future that completes when the next attempt is due, or the client is closed. */
        CompletableFuture<Void> after(Throwable failure);

        /** Begins with a short pause again. */
        void succeeded();
    }

    /** A lease with one user, who has to end it or to give it to {@link #hold}. */
    interface OwnLease {

        /** Returns the id. */
        long id();

        /** Returns whether the lease was idle before. Another client may have revoked it unnoticed in that time. */
        boolean isReused();

        /** Returns whether the lease is certain to exist. */
        boolean isAlive();

        /** Completes when the lease is lost, or the client is closed. */
        CompletableFuture<?> loss();

        /** Notes that a request with this lease had no response, and so may still arrive. */
        void markNotReusable();

        /** Notes the only key that the user had at a revision. A reused lease loses the keys of earlier users. */
        default void waitsWith(String key, long revision) {}

        /**
         * Returns the only key of the lease as a lock, which takes the lease over.
         *
         * @param token the revision at which the key was created
         * @param revision at which the key was there
         */
        Lock hold(String name, String key, long token, long revision);

        /** Returns one of several keys of the lease as a lock. The caller watches the key, and deletes it. */
        Claim claim(String name, String key, long token);

        /** Revokes the lease, and waits for that within the deadline. */
        void revoke(Optional<Duration> deadline);

        /** Revokes the lease in the background. */
        void discard();

        /**
         * Ends the lease after a failure. Returns the exception for the caller, which tells whether a key may remain.
         */
        EtcdException abandon(EtcdException failure, Optional<Duration> deadline);
    }

    /** A lock whose {@code close} sends no request. */
    interface Claim extends Lock {

        /** Completes when the lock counts as lost, also because etcd has refused a guarded write. */
        CompletableFuture<?> loss();

        /** Reports that the key or the lease is gone, unless the lock is closed. */
        void lose();
    }
}
