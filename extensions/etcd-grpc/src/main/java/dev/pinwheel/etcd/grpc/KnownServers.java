package dev.pinwheel.etcd.grpc;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Decides which servers a channel uses, by the same rule as the Spring Boot starter's {@code KnownInstances}. Times are
 * in nanoseconds. Not thread-safe.
 *
 * <p>A server is dropped as soon as its entry disappears. But an etcd outage can expire the leases of healthy servers,
 * so those known before an outage get a grace period to register again. Writing its entry ends a server's grace period.
 */
final class KnownServers {
    /** A mirror is confirmed every five seconds, and a leader election can delay that. */
    private static final Duration MAX_HEALTHY_AGE = Duration.ofSeconds(8);

    /** The default of the starter's {@code outage-grace}. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    /** An entry, and its address unless it is malformed or names another service. */
    private record Server(KeyValue entry, Optional<InetSocketAddress> address) {}

    private final String service;
    private final Consumer<Bytes> onMalformed;
    private final NavigableMap<Bytes, Server> stored = new TreeMap<>();
    private final Map<Bytes, Server> beforeOutage = new HashMap<>();
    private boolean isInOutage;
    private long outageEnd;
    private long lastChange;

    KnownServers(String service, Consumer<Bytes> onMalformed) {
        this.service = service;
        this.onMalformed = onMalformed;
    }

    /** Detects outages from the mirror's age. Returns whether a grace period has just ended. */
    boolean onAge(Duration age, long now) {
        if (age.compareTo(MAX_HEALTHY_AGE) > 0) {
            onOutage(now);
            return false;
        }
        isInOutage = false;
        boolean hasEnded = !beforeOutage.isEmpty() && now - outageEnd >= GRACE_PERIOD.toNanos();
        if (hasEnded) {
            beforeOutage.clear();
        }
        return hasEnded;
    }

    /** Prepares for the entries of a new mirror. The time without a mirror is treated as an outage. */
    void onNewMirror(long now) {
        beforeOutage.putAll(stored);
        stored.clear();
        outageEnd = now;
    }

    private void onOutage(long now) {
        // A recent change shows that etcd is back, even though it has not confirmed the mirror yet.
        if (!isInOutage || now - lastChange > MAX_HEALTHY_AGE.toNanos()) {
            beforeOutage.putAll(stored);
        }
        isInOutage = true;
        outageEnd = now;
    }

    void onChange(KeyChange change, long now) {
        lastChange = now;
        KeyValue entry = change.entry();
        if (change instanceof KeyChange.Removed) {
            stored.remove(entry.keyBytes());
            return;
        }
        boolean isForeign = Entries.namesAnother(entry, service);
        Server server = new Server(entry, isForeign ? Optional.empty() : Entries.read(entry));
        Server previous = stored.put(entry.keyBytes(), server);
        beforeOutage.computeIfPresent(entry.keyBytes(), (_, old) -> old.entry().equals(entry) ? old : null);
        if (!isForeign
                && server.address().isEmpty()
                && (previous == null || previous.address().isPresent())) {
            onMalformed.accept(entry.keyBytes());
        }
    }

    /** Returns the unresolved addresses in key order. */
    List<InetSocketAddress> addresses() {
        NavigableMap<Bytes, Server> all = new TreeMap<>(stored);
        beforeOutage.forEach(all::putIfAbsent);
        return all.values().stream()
                .flatMap(server -> server.address().stream())
                .toList();
    }
}
