package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.engine.Health.Use;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.Rings;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds endpoints that have stopped or are cut off from the cluster, while calls wait for them, streams are open there,
 * or plain reads go there (F13). Thread-safe.
 *
 * <p>An idle client sends no such probes. Neither does one with a single target, which has only {@code SilenceCheck}.
 */
final class EndpointMonitor implements Health.Monitor {
    private final Environment environment;
    private final Rings rings;
    private final Probes probes;
    private final Map<URI, MonitoredEndpoint> monitored = new ConcurrentHashMap<>();
    private volatile Optional<EndpointMonitor> sibling = Optional.empty();

    /** Creates a monitor that has not sent any probe. */
    EndpointMonitor(Environment environment, Rings rings, Probes probes) {
        this.environment = environment;
        this.rings = rings;
        this.probes = probes;
    }

    /** Connects the monitors of a client's two engines. */
    void pairWith(EndpointMonitor other) {
        sibling = Optional.of(other);
        other.sibling = Optional.of(this);
    }

    @Override
    public Use callWaits(URI endpoint, Runnable whenSuspect) {
        if (isPointless()) {
            return Use.ENDED;
        }
        probeSuspects();
        // The endpoint may have stopped for the other engine, too.
        sibling.map(other -> other.monitored.get(endpoint)).ifPresent(MonitoredEndpoint::probeSooner);
        return monitored(endpoint).callWaits(whenSuspect);
    }

    @Override
    public Use streamOpened(URI endpoint, Runnable whenSuspect) {
        if (probes.settings().isOff()) {
            return Use.ENDED;
        }
        probeSuspects();
        return monitored(endpoint).streamOpened(whenSuspect); // Also the only endpoint: a sync may add others.
    }

    @Override
    public void targetsChanged() {
        monitored.values().forEach(MonitoredEndpoint::probeIfUsed);
    }

    @Override
    public void responded(URI endpoint) {
        MonitoredEndpoint known = monitored.get(endpoint);
        if (known != null) {
            known.responded();
        }
    }

    @Override
    public void answered(URI endpoint, CallKind kind) {
        if (kind == CallKind.LOCAL_READ) {
            answeredPlainRead(endpoint);
        } else if (!rings.current().suspects().isEmpty() && !isPointless()) {
            probeSuspects();
        }
    }

    /** A member has answered a read from its own copy of the data. */
    private void answeredPlainRead(URI endpoint) {
        MonitoredEndpoint known = monitored.get(endpoint);
        if (known == null ? isPointless() : !known.isQuorumProbeDue()) {
            return;
        }
        probeSuspects();
        monitored(endpoint).answeredPlainRead();
    }

    private boolean isPointless() {
        return probes.settings().isOff() || rings.current().endpointCount() == 1;
    }

    private MonitoredEndpoint monitored(URI endpoint) {
        return monitored.computeIfAbsent(
                endpoint, one -> new MonitoredEndpoint(one, environment, rings, probes, this::probeSuspects));
    }

    private void probeSuspects() {
        EndpointRing ring = rings.current();
        ring.endpoints().stream().filter(ring.suspects()::contains).forEach(this::monitored);
        monitored.forEach((endpoint, known) -> {
            known.followRing();
            if (ring.suspects().contains(endpoint)) {
                known.probeAsSuspect();
            } else if (!known.isInUse() && !ring.all().contains(endpoint)) {
                monitored.remove(endpoint);
            }
        });
    }
}
