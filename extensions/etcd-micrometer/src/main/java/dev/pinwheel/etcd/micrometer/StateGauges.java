package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.ClusterClient;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.search.Search;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** The gauges that read a client's {@link ClientStats}. */
record StateGauges(MeterRegistry registry, String clientName, ClusterClient client) {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");
    private static final String PREFIX = "etcd.client.";

    void register() {
        removeEarlierGauges();
        gauge("available", "0 if no endpoint is serving requests, otherwise 1", stats -> stats.isAvailable() ? 1 : 0);
        gauge("endpoints", "Endpoints", stats -> stats.endpoints() - stats.suspects(), "state", "good");
        gauge("endpoints", "Endpoints", ClientStats::suspects, "state", "suspect");
        gauge("calls", "Calls in progress", ClientStats::callsRunning, "state", "running");
        gauge("calls", "Calls in progress", ClientStats::callsWaiting, "state", "waiting");
        gauge("watches", "Open watches and mirrors", ClientStats::watches);
        gauge("leases", "Leases that the client keeps alive", ClientStats::leases);
        gauge("locks", "Locks and leaderships", ClientStats::locksHeld, "state", "held");
        gauge("locks", "Locks and leaderships", ClientStats::locksWaiting, "state", "waiting");
        TimeGauge.builder(
                        PREFIX + "watch.age",
                        () -> read(stats -> (double) stats.oldestWatch().toMillis()),
                        TimeUnit.MILLISECONDS)
                .description("Time since the stalest watch was last up to date")
                .tag("client", clientName)
                .register(registry);
    }

    /**
     * Removes the gauges of an earlier client with the same name, because Micrometer ignores duplicate registrations.
     */
    private void removeEarlierGauges() {
        Collection<Gauge> earlier = Search.in(registry)
                .name(name -> name.startsWith(PREFIX) && !name.startsWith(LockConvention.NAME))
                .tag("client", clientName)
                .gauges();
        if (earlier.stream().anyMatch(gauge -> !Double.isNaN(gauge.value()))) {
            LOG.log(
                    Level.WARNING,
                    "two open clients are named \"" + clientName + "\", so the gauges show only the newer"
                            + " one. Set a unique name for each with EtcdMetrics.withClientName");
        }
        earlier.forEach(registry::remove);
    }

    private void gauge(String name, String description, ToDoubleFunction<ClientStats> value, String... tags) {
        Gauge.builder(PREFIX + name, () -> read(value))
                .description(description)
                .tag("client", clientName)
                .tags(tags)
                .register(registry);
    }

    private double read(ToDoubleFunction<ClientStats> value) {
        ClientStats stats = client.clientStats();
        return stats.isClosed() ? Double.NaN : value.applyAsDouble(stats);
    }
}
