package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.GapReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Counts a client's events. All counters are registered up front at zero, because Prometheus does not count a series'
 * first sample as an increase.
 */
final class EventCounters implements ClientListener {
    private static final String FAILED_ATTEMPTS = "etcd.client.attempts.failed";

    private final MeterRegistry registry;
    private final String clientName;
    private final Counter failovers;
    private final Counter lostLeases;
    private final Counter lostRegistrations;
    private final Counter lostLocks;
    private final Counter failedCallbacks;
    private final Counter endedMirrors;

    EventCounters(MeterRegistry registry, String clientName) {
        this.registry = registry;
        this.clientName = clientName;
        failovers = counter("etcd.client.failovers", "Calls that failed over to another endpoint");
        lostLeases = counter("etcd.client.leases.lost", "Leases lost while the client was keeping them alive");
        lostRegistrations = counter("etcd.client.registrations.lost", "Registered keys that disappeared");
        lostLocks = counter("etcd.client.locks.lost", "Locks and leaderships lost while held");
        failedCallbacks = counter("etcd.client.callbacks.failed", "Exceptions thrown by the application's callbacks");
        endedMirrors = counter("etcd.client.mirrors.ended", "Mirrors that stopped without being closed");
        Stream.of(GapReason.values()).forEach(this::gaps);
    }

    @Override
    public void attemptFailed(EndpointEvent event) {
        failedAttempts(event.endpoint()).increment();
    }

    @Override
    public void failedOver(EndpointEvent event) {
        failovers.increment();
    }

    /** Removes the counters of former endpoints, which would pile up where members often get new addresses. */
    @Override
    public void endpointsChanged(List<URI> endpoints) {
        List<Counter> current = endpoints.stream().map(this::failedAttempts).toList();
        registry.find(FAILED_ATTEMPTS).tag("client", clientName).counters().stream()
                .filter(counter -> !current.contains(counter))
                .forEach(registry::remove);
    }

    @Override
    public void leaseLost(long id, Duration ttl, String reason) {
        lostLeases.increment();
    }

    @Override
    public void registrationLost(String key, String reason) {
        lostRegistrations.increment();
    }

    @Override
    public void lockLost(String name, String reason) {
        lostLocks.increment();
    }

    @Override
    public void watchGap(String range, GapReason reason) {
        gaps(reason).increment();
    }

    @Override
    public void callbackFailed(Throwable failure) {
        failedCallbacks.increment();
    }

    @Override
    public void mirrorEnded(String range, RuntimeException reason) {
        endedMirrors.increment();
    }

    /**
     * Tags the counter with {@code server.address} and {@code server.port} as well as {@code endpoint}, because the
     * Prometheus Operator overwrites the {@code endpoint} label.
     */
    private Counter failedAttempts(URI endpoint) {
        String[] tags = ServerTags.of(endpoint).and("endpoint", endpoint.getAuthority()).stream()
                .flatMap(tag -> Stream.of(tag.getKey(), tag.getValue()))
                .toArray(String[]::new);
        return counter(FAILED_ATTEMPTS, "Failed call and watch attempts", tags);
    }

    private Counter gaps(GapReason reason) {
        return counter("etcd.client.watch.gaps", "Number of times a watch missed changes", "reason", reason.name());
    }

    private Counter counter(String name, String description, String... tags) {
        return Counter.builder(name)
                .description(description)
                .tag("client", clientName)
                .tags(tags)
                .register(registry);
    }
}
