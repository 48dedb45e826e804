package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Manages the leases of copied keys. Keys with similar TTLs share a lease. Thread-safe.
 *
 * <p>The leases are kept alive while the copy runs, because v2 watches do not report TTL refreshes. This class renews
 * them itself, because the client's keep-alive would revoke them when the client closes.
 */
final class SharedLeases {
    private static final long MIN_SECONDS = 10;
    private static final long MAX_SECONDS = 9_000_000_000L; // etcd's maximum lease TTL.
    private static final Duration RENEWAL = Duration.ofSeconds(2);

    private final EtcdClient client;
    private final Map<Long, Long> idsBySeconds = new ConcurrentHashMap<>();
    private final AtomicBoolean isLost = new AtomicBoolean();
    private volatile Optional<String> problem = Optional.empty();

    SharedLeases(EtcdClient client) {
        this.client = client;
    }

    /**
     * Returns the lease TTL for a key's TTL. Applies the minimum and then rounds up by at most an eighth, so that any
     * number of keys needs only a few leases.
     */
    static long seconds(Duration ttl) {
        long seconds = Math.max(MIN_SECONDS, ttl.toSeconds());
        long step = Long.highestOneBit(seconds) / 8;
        return Math.min(MAX_SECONDS, Math.ceilDiv(seconds, step) * step);
    }

    long idFor(Duration ttl) {
        long seconds = seconds(ttl);
        Long id = idsBySeconds.get(seconds);
        if (id == null) {
            id = client.leases().grantOnce(Duration.ofSeconds(seconds));
            idsBySeconds.put(seconds, id);
        }
        return id;
    }

    /** Returns whether a lease was lost since the last call. */
    boolean takeLoss() {
        return isLost.getAndSet(false);
    }

    /** Returns why the last renewal failed. */
    Optional<String> problem() {
        return problem;
    }

    /** Renews the leases until the latch opens. */
    void keepAlive(CountDownLatch end) throws InterruptedException {
        while (!end.await(RENEWAL.toMillis(), TimeUnit.MILLISECONDS)) {
            renew();
        }
    }

    void renew() {
        Optional<String> failure = Optional.empty();
        for (long id : idsBySeconds.values()) {
            try {
                client.withDeadline(RENEWAL).leases().renew(id);
            } catch (EtcdException failed) {
                if (isGone(failed)) {
                    idsBySeconds.values().remove(id);
                    isLost.set(true);
                } else if (Retry.isFinal(failed)) {
                    throw failed;
                } else {
                    failure = Optional.of("failed to renew a lease: " + failed.getMessage());
                }
            }
        }
        problem = failure;
    }

    /** Returns a lease's remaining TTL, or zero if the lease no longer exists. */
    static Duration remaining(Leases leases, long id) {
        try {
            return leases.times(id).remaining();
        } catch (RefusedException refused) {
            if (!isGone(refused)) {
                throw refused;
            }
            return Duration.ZERO;
        }
    }

    static boolean isGone(EtcdException failed) {
        return failed instanceof RefusedException refused
                && refused.reason() == RefusedException.Reason.LEASE_NOT_FOUND;
    }
}
