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
 * Decides which instances callers get. Not thread-safe.
 *
 * <p>An outage expires the leases of instances that still serve, and they need some time to register again. So the
 * instances from before an outage stay for a grace period after it. One that has written its key since then has reached
 * etcd, and leaves at once when that key is deleted. The {@link Registrar} relies on that.
 */
final class KnownInstances {
    /** A mirror is confirmed every five seconds, and the election of a leader can delay that. */
    static final Duration AGE_IN_OUTAGE = Duration.ofSeconds(8);

    private final EndpointFormat format;
    private final Duration grace;
    private final Consumer<String> warnings;
    private final Map<Bytes, Known> beforeOutage = new HashMap<>();
    private Map<Bytes, Known> stored = Map.of();
    private boolean isInOutage;
    private long outageEnd;
    private long lastChangeInOutage;

    /** An entry, and its instance unless it is unreadable. */
    private record Known(KeyValue entry, Optional<ServiceInstance> instance) {}

    KnownInstances(EndpointFormat format, Duration grace, Consumer<String> warnings) {
        this.format = format;
        this.grace = grace;
        this.warnings = warnings;
    }

    /** Notes an outage of etcd that has lasted at least until this time in nanoseconds. */
    void outage(long now) {
        // etcd can return, deliver changes and leave again before it has confirmed the mirror.
        if (!isInOutage || now - lastChangeInOutage > AGE_IN_OUTAGE.toNanos()) {
            beforeOutage.putAll(stored);
        }
        isInOutage = true;
        outageEnd = now;
    }

    /** Notes that etcd is there at this time in nanoseconds. */
    void noOutage(long now) {
        isInOutage = false;
        if (Duration.ofNanos(now - outageEnd).compareTo(grace) >= 0) {
            beforeOutage.clear();
        }
    }

    /** Notes a write of a key, which {@link #update} misses if the key is deleted right afterwards. */
    void written(KeyValue entry) {
        beforeOutage.computeIfPresent(
                entry.keyBytes(), (key, old) -> old.entry().equals(entry) ? old : null);
    }

    /** Takes all entries below the prefix, and returns the instances of each service in the order of their keys. */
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
                .flatMap(known -> known.instance().stream())
                .collect(groupingBy(ServiceInstance::getServiceId, TreeMap::new, toUnmodifiableList()));
    }

    private Known read(KeyValue entry, @Nullable Known before) {
        if (before != null && before.entry().equals(entry)) {
            return before;
        }
        try {
            return new Known(entry, Optional.of(format.read(entry)));
        } catch (IllegalArgumentException e) {
            if (before == null || before.instance().isPresent()) {
                warnings.accept("discovery skips the entry "
                        + ServerText.printable(entry.keyBytes().toString()) + ", because " + e.getMessage());
            }
            return new Known(entry, Optional.empty());
        }
    }
}
