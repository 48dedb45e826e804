package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v3.Lease;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** Tracks when leases expire. Every member has these timers, but only the leader's are used. */
final class LeaseTimers {
    private final Map<Long, Timer> byLease = new HashMap<>();
    private final NavigableSet<Timer> byEnd = new TreeSet<>(Comparator.comparing(Timer::end)
            .thenComparingLong(timer -> timer.lease().id()));

    private record Timer(Instant end, Lease lease) {}

    /** Starts or restarts a lease's timer with its full TTL. */
    void start(Lease lease, Instant now) {
        stop(lease.id());
        Timer timer = new Timer(now.plusSeconds(lease.ttl()), lease);
        byLease.put(lease.id(), timer);
        byEnd.add(timer);
    }

    void stop(long lease) {
        Optional.ofNullable(byLease.remove(lease)).ifPresent(byEnd::remove);
    }

    /** Resets every lease to its full TTL, as a new leader does. */
    void restart(List<Lease> leases, Instant now) {
        byLease.clear();
        byEnd.clear();
        leases.forEach(lease -> start(lease, now));
    }

    /** Renews and returns a lease. Returns empty if it does not exist or {@link #takeExpired} has removed it. */
    Optional<Lease> renew(long lease, Instant now) {
        Optional<Lease> renewed = Optional.ofNullable(byLease.get(lease)).map(Timer::lease);
        renewed.ifPresent(existing -> start(existing, now));
        return renewed;
    }

    /** Returns the remaining time of a lease; empty if it does not exist. */
    Optional<Duration> remaining(long lease, Instant now) {
        return Optional.ofNullable(byLease.get(lease)).map(timer -> Duration.between(now, timer.end()));
    }

    /** Removes and returns the expired leases. */
    List<Long> takeExpired(Instant now) {
        List<Long> expired = new ArrayList<>();
        while (!byEnd.isEmpty() && !byEnd.first().end().isAfter(now)) {
            long lease = byEnd.first().lease().id();
            stop(lease);
            expired.add(lease);
        }
        return expired;
    }
}
