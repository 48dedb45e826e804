package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.engine.Lookups;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports when the cluster becomes unavailable to a client, and when it recovers (O3). Thread-safe.
 *
 * <p>A failed attempt starts a possible outage, and any response that required a quorum ends it. If none arrives within
 * 5 s, the client probes the cluster. Without probes, a mostly idle client would report a single failure as an outage,
 * or miss the recovery.
 *
 * @param outage the current outage, if any. The call engine and the stream engine share it, and whichever saw the first
 *     failure sends the probes
 */
record Availability(
        Environment environment,
        RingHolder ringHolder,
        Probes probes,
        Lookups lookups,
        AtomicReference<@Nullable Outage> outage)
        implements Health.Outages {
    private static final Duration MIN_OUTAGE = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

    @Override
    public void failed(URI endpoint, String reason) {
        Outage current = outage.get();
        if (current == null) {
            current = new Outage();
            if (outage.compareAndSet(null, current)) {
                environment.timer().after(MIN_OUTAGE, current::probe);
            }
        }
        current.failed(endpoint, reason);
    }

    @Override
    public void answered(Request request) {
        Outage current = outage.get();
        if (current != null) {
            current.isAnsweredSince = true;
            if (probes.protocol().needsQuorum(request)) {
                current.end();
            }
        }
    }

    @Override
    public Optional<Duration> current() {
        return Optional.ofNullable(outage.get())
                .filter(current -> current.isReported)
                .map(Outage::length);
    }

    /** See {@link HealthChecks#recentFailures}. */
    Optional<String> recentFailures() {
        Outage current = outage.get();
        if (current == null) {
            return Optional.empty();
        }
        List<URI> failed = ringHolder.current().all().stream()
                .filter(current.reasons::containsKey)
                .toList();
        return failed.isEmpty() ? Optional.empty() : Optional.of(current.describe(failed));
    }

    /**
     * A possible outage, starting at the first failed attempt. Its start and end are both reported on the timer thread,
     * which keeps the reports in order.
     */
    final class Outage {
        private final long since = environment.nanoTime();
        private final Map<URI, String> reasons = new ConcurrentHashMap<>();
        private volatile Duration lastFailure = Duration.ZERO;
        private volatile boolean isAnsweredSince;
        private volatile boolean isReported;

        void failed(URI endpoint, String reason) {
            reasons.put(endpoint, reason);
            lastFailure = length();
            isAnsweredSince = false;
            if (reasons.keySet().containsAll(ringHolder.current().all())) {
                lookups.allFailed();
            } else {
                lookups.oneFailed();
            }
        }

        void probe() {
            boolean hasJustFailed =
                    !isAnsweredSince && length().minus(lastFailure).compareTo(INTERVAL) < 0;
            if (outage.get() == this && isReported && hasJustFailed) {
                // A call has just failed, so probes would show nothing new.
                environment.timer().after(INTERVAL, this::probe);
            } else if (outage.get() == this) {
                List<URI> endpoints = ringHolder.current().all();
                reasons.keySet().retainAll(endpoints);
                Futures.onSuccess(
                        probes.checkCluster(endpoints),
                        result -> environment.timer().after(Duration.ZERO, () -> decide(endpoints, result)));
            }
        }

        /**
         * Ends the outage, or reports it and schedules the next probes. If probes are disabled or inconclusive, relies
         * on the results of recent calls instead.
         */
        private void decide(List<URI> endpoints, Probe.Result probed) {
            boolean isUnknown = probed == Probe.Result.INCONCLUSIVE;
            boolean isForgotten = !isReported && length().minus(lastFailure).compareTo(FORGET_AFTER) > 0;
            if (probed == Probe.Result.HEALTHY || (isUnknown && (isAnsweredSince || isForgotten))) {
                end();
                return;
            }
            if (!isUnknown) {
                lookups.allFailed();
            }
            boolean keepsFailing =
                    lastFailure.compareTo(MIN_OUTAGE) >= 0 && reasons.keySet().containsAll(endpoints);
            if (!isReported && outage.get() == this && (!isUnknown || keepsFailing)) {
                isReported = true;
                environment.events().unavailable(length(), describe(endpoints));
            }
            environment.timer().after(INTERVAL, this::probe);
        }

        private String describe(List<URI> endpoints) {
            return endpoints.stream()
                    .sorted()
                    .map(endpoint -> ClientEvents.describe(endpoint, reasons.getOrDefault(endpoint, "failed a probe")))
                    .collect(Collectors.joining("; "));
        }

        private void end() {
            if (outage.compareAndSet(this, null)) {
                environment.timer().after(Duration.ZERO, () -> {
                    if (isReported) {
                        environment.events().available(length());
                    }
                });
            }
        }

        Duration length() {
            return Duration.ofNanos(environment.nanoTime() - since);
        }
    }
}
