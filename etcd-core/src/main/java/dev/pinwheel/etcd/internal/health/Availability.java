package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Engine;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.engine.Request;
import dev.pinwheel.etcd.internal.failover.Probe;
import dev.pinwheel.etcd.internal.failover.Targets;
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
 * Reports when the cluster stops serving a client, and when it is back (O3). Thread-safe.
 *
 * <p>A failed attempt begins a possible outage, and a response that needs a quorum ends it. If none comes, probes
 * decide: a client that makes few calls must neither report one failure as an outage, nor miss the end of one.
 */
final class Availability implements Health.Outages {
    private static final Duration SHORTEST_OUTAGE = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

    private final AtomicReference<@Nullable Outage> current = new AtomicReference<>();

    @Override
    public void failed(Engine engine, URI endpoint, String reason) {
        Outage outage = current.get();
        if (outage == null) {
            outage = new Outage(engine);
            if (current.compareAndSet(null, outage)) {
                engine.timer().after(SHORTEST_OUTAGE, outage::probe);
            }
        }
        outage.failed(endpoint, reason);
    }

    @Override
    public void answered(Request request) {
        Outage outage = current.get();
        if (outage != null) {
            outage.answered(request);
        }
    }

    @Override
    public Optional<Duration> current() {
        return Optional.ofNullable(current.get())
                .filter(outage -> outage.isReported)
                .map(Outage::length);
    }

    /** Only the timer's thread reports, which keeps the reports in order. */
    private final class Outage {
        private final Engine engine;
        private final long since;
        private final Map<URI, String> reasons = new ConcurrentHashMap<>();
        private volatile Duration lastFailure = Duration.ZERO;
        private volatile boolean isAnsweredSince;
        private volatile boolean isReported;

        Outage(Engine engine) {
            this.engine = engine;
            this.since = engine.runtime().nanoTime();
        }

        void failed(URI endpoint, String reason) {
            reasons.put(endpoint, reason);
            lastFailure = length();
            isAnsweredSince = false;
            if (reasons.keySet().containsAll(engine.rings().current().all())) {
                engine.lookups().allFailed();
            } else {
                engine.lookups().oneFailed();
            }
        }

        void answered(Request request) {
            isAnsweredSince = true;
            if (engine.protocol().needsQuorum(request)) {
                end();
            }
        }

        void probe() {
            if (current.get() == this) {
                List<URI> endpoints = engine.rings().current().all();
                reasons.keySet().retainAll(endpoints);
                new Probes(engine)
                        .checkCluster(
                                endpoints,
                                result -> engine.timer().after(Duration.ZERO, () -> decide(endpoints, result)));
            }
        }

        /** If probes are off or prove nothing, the attempts of the calls decide. */
        private void decide(List<URI> endpoints, Probe.Result probed) {
            boolean isUnknown = probed == Probe.Result.INCONCLUSIVE;
            boolean isForgotten = !isReported && length().minus(lastFailure).compareTo(FORGET_AFTER) > 0;
            if (probed == Probe.Result.HEALTHY || (isUnknown && (isAnsweredSince || isForgotten))) {
                end();
                return;
            }
            if (!isUnknown) {
                engine.lookups().allFailed();
            }
            boolean keepsFailing = lastFailure.compareTo(SHORTEST_OUTAGE) >= 0
                    && reasons.keySet().containsAll(endpoints);
            if (!isReported && current.get() == this && (!isUnknown || keepsFailing)) {
                isReported = true;
                engine.events().unavailable(length(), describe(endpoints));
            }
            engine.timer().after(INTERVAL, this::probe);
        }

        private String describe(List<URI> endpoints) {
            return endpoints.stream()
                    .sorted()
                    .map(endpoint ->
                            Targets.describe(endpoint) + ": " + reasons.getOrDefault(endpoint, "failed a probe"))
                    .collect(Collectors.joining("; "));
        }

        private void end() {
            if (current.compareAndSet(this, null)) {
                engine.timer().after(Duration.ZERO, () -> {
                    if (isReported) {
                        engine.events().available(length());
                    }
                });
            }
        }

        Duration length() {
            return Duration.ofNanos(engine.runtime().nanoTime() - since);
        }
    }
}
