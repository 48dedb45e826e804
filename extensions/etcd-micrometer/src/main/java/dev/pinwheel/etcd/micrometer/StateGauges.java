package dev.pinwheel.etcd.micrometer;

import dev.pinwheel.etcd.ClientStats;
import dev.pinwheel.etcd.ClusterClient;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.search.Search;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** The gauges that read a client's {@link ClientStats}. */
record StateGauges(MeterRegistry registry, String clientName, ClusterClient client) {
    private static final String PREFIX = "etcd.client.";

    /** The names are listed, because a registry may also have gauges for the histograms of the client's timers. */
    private static final Set<String> NAMES =
            Set.of("available", "endpoints", "calls", "watches", "leases", "locks", "watch.age");

    /** Returns {@code preferred}, with a suffix if an open client has that name. */
    static String freeName(MeterRegistry registry, String preferred) {
        String name = preferred;
        for (int number = 2; isInUse(registry, name); number++) {
            name = preferred + "-" + number;
        }
        return name;
    }

    /**
     * An open client has a positive gauge, because it is available or has suspect endpoints. Testing for NaN would not
     * do: a composite registry without children reports 0 even for closed clients, whose gauges would pile up.
     */
    private static boolean isInUse(MeterRegistry registry, String clientName) {
        return find(registry, clientName).stream().anyMatch(gauge -> gauge.value() > 0);
    }

    private static Collection<Gauge> find(MeterRegistry registry, String clientName) {
        return Search.in(registry)
                .name(name -> name.startsWith(PREFIX) && NAMES.contains(name.substring(PREFIX.length())))
                .tag("client", clientName)
                .gauges();
    }

    void register() {
        // Remove the gauges of a closed client with the same name, because Micrometer ignores duplicate registrations.
        find(registry, clientName).forEach(registry::remove);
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
