package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Engine;
import dev.pinwheel.etcd.internal.engine.Health;
import dev.pinwheel.etcd.internal.engine.Health.Use;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds endpoints that have stopped or are cut off from the cluster, while calls wait for them, streams are open there,
 * or plain reads go there (F13). Thread-safe.
 *
 * <p>An idle client sends no such probes. Neither does one with a single target, which has only {@code SilenceCheck}.
 */
final class EndpointMonitor implements Health.Monitor {
    private final Engine engine;
    private final Map<URI, MonitoredEndpoint> monitored = new ConcurrentHashMap<>();

    /** Creates a monitor that has not sent any probe. */
    EndpointMonitor(Engine engine) {
        this.engine = engine;
    }

    @Override
    public Use callWaits(URI endpoint, Runnable whenSuspect) {
        if (isPointless()) {
            return Use.ENDED;
        }
        probeSuspects();
        engine.sibling().ifPresent(other -> other.monitor().callOfSiblingWaits(endpoint));
        return monitored(endpoint).callWaits(whenSuspect);
    }

    @Override
    public void callOfSiblingWaits(URI endpoint) {
        MonitoredEndpoint known = monitored.get(endpoint);
        if (known != null) {
            known.probeSooner();
        }
    }

    @Override
    public Use streamOpened(URI endpoint, Runnable whenSuspect) {
        if (engine.settings().probes().isOff()) {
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
        } else if (!engine.rings().current().suspects().isEmpty() && !isPointless()) {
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
        return engine.settings().probes().isOff() || engine.rings().current().endpointCount() == 1;
    }

    private MonitoredEndpoint monitored(URI endpoint) {
        return monitored.computeIfAbsent(endpoint, one -> new MonitoredEndpoint(one, engine, this::probeSuspects));
    }

    private void probeSuspects() {
        EndpointRing ring = engine.rings().current();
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
