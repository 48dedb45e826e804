package dev.pinwheel.etcd.spring.internal.discovery;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toUnmodifiableList;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Decides which instances lookups return. Not thread-safe.
 *
 * <p>Instances known before an etcd outage are kept for a grace period after it, because an outage expires the leases
 * of healthy instances and they need time to register again. An instance that writes its key has evidently reached
 * etcd, so it loses this protection and is removed as soon as the key is deleted. {@link Registrar} relies on this when
 * it deregisters.
 */
final class KnownInstances {
    /**
     * A mirror older than this indicates an outage. A healthy mirror confirms that it is current every 5 s, and a
     * leader election can delay that.
     */
    static final Duration AGE_IN_OUTAGE = Duration.ofSeconds(8);

    private final EndpointFormat format;
    private final Duration grace;
    private final Consumer<String> warnings;
    private final Map<Bytes, Known> beforeOutage = new HashMap<>();
    private Map<Bytes, Known> stored = Map.of();
    private boolean isInOutage;
    private long outageEnd;
    private long lastChangeInOutage;

    /** An entry, and its instance unless it is unreadable or names another service. */
    private record Known(KeyValue entry, Optional<Instance> instance) {}

    KnownInstances(EndpointFormat format, Duration grace, Consumer<String> warnings) {
        this.format = format;
        this.grace = grace;
        this.warnings = warnings;
    }

    /** Records that etcd is unavailable at {@code now}, a {@code System.nanoTime()} value. */
    void outage(long now) {
        // Remember the instances when an outage starts, and again once changes have stopped arriving during it. etcd
        // can recover, deliver changes and fail again before the mirror's age is reset.
        if (!isInOutage || now - lastChangeInOutage > AGE_IN_OUTAGE.toNanos()) {
            beforeOutage.putAll(stored);
        }
        isInOutage = true;
        outageEnd = now;
    }

    /** Records that etcd is available at {@code now}, and ends the grace period if it has elapsed. */
    void noOutage(long now) {
        isInOutage = false;
        if (Duration.ofNanos(now - outageEnd).compareTo(grace) >= 0) {
            beforeOutage.clear();
        }
    }

    /**
     * Ends an instance's grace period if its key was rewritten. {@link #update} alone would miss a write that is
     * immediately followed by a delete.
     */
    void written(KeyValue entry) {
        beforeOutage.computeIfPresent(entry.keyBytes(), (_, old) -> old.entry().equals(entry) ? old : null);
    }

    /** Takes all entries under the prefix, and returns each service's instances in key order. */
    Map<String, List<ServiceInstance>> update(List<KeyValue> entries) {
        Map<Bytes, Known> next = new HashMap<>();
        for (KeyValue entry : entries) {
            Known known = read(entry, stored.get(entry.keyBytes()));
            next.put(entry.keyBytes(), known);
            written(entry);
        }
        if (isInOutage && !next.equals(stored)) {
            lastChangeInOutage = outageEnd;
        }
        stored = next;
        Map<Bytes, Known> all = new TreeMap<>(beforeOutage);
        all.putAll(stored);
        return all.values().stream()
                .<ServiceInstance>flatMap(known -> known.instance().stream())
                .collect(groupingBy(ServiceInstance::getServiceId, TreeMap::new, toUnmodifiableList()));
    }

    private Known read(KeyValue entry, @Nullable Known before) {
        if (before != null && before.entry().equals(entry)) {
            return before;
        }
        try {
            return new Known(entry, format.read(entry));
        } catch (IllegalArgumentException e) {
            if (before == null || before.instance().isPresent()) {
                warnings.accept("service discovery is ignoring entry "
                        + ServerText.printable(entry.keyBytes().toString()) + ", because " + e.getMessage());
            }
            return new Known(entry, Optional.empty());
        }
    }
}
