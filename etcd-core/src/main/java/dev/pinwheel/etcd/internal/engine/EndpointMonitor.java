package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds endpoints that have stopped or are cut off from the cluster, while calls wait for them, streams are open there,
 * or plain reads go there (F13). Thread-safe.
 *
 * <p>An idle client sends no such probes. Neither does one with a single target, which has only {@link SilenceCheck}.
 */
final class EndpointMonitor {
    private final Engine engine;
    private final Map<URI, MonitoredEndpoint> monitored = new ConcurrentHashMap<>();

    /** The use of an endpoint by one call or stream. */
    @FunctionalInterface
    interface Use {
        /** A use that has ended. */
        Use ENDED = () -> {};

        /** Ends the use. May be called more than once. */
        void end();

        /** Returns a use that ends both. */
        default Use and(Use other) {
            return () -> {
                end();
                other.end();
            };
        }
    }

    /** Creates a monitor that has not sent any probe. */
    EndpointMonitor(Engine engine) {
        this.engine = engine;
    }

    /**
     * A call has waited for some time, and is still waiting.
     *
     * @param whenSuspect runs when the endpoint has become suspect
     */
    Use callWaits(URI endpoint, Runnable whenSuspect) {
        if (isPointless()) {
            return Use.ENDED;
        }
        probeSuspects();
        return monitored(endpoint).callWaits(whenSuspect);
    }

    /**
     * A stream has opened.
     *
     * @param whenSuspect runs when the endpoint has become suspect and another is known to be healthy
     */
    Use streamOpened(URI endpoint, Runnable whenSuspect) {
        if (engine.settings().probes().isOff()) {
            return Use.ENDED;
        }
        probeSuspects();
        return monitored(endpoint).streamOpened(whenSuspect); // Also the only endpoint: a sync may add others.
    }

    /** The ring has other targets, so open streams may have somewhere to go now. */
    void targetsChanged() {
        monitored.values().forEach(MonitoredEndpoint::probeIfUsed);
    }

    /** A part of a response has arrived from the endpoint. */
    void responded(URI endpoint) {
        MonitoredEndpoint known = monitored.get(endpoint);
        if (known != null) {
            known.responded();
        }
    }

    /** A member has answered a call. Calls also lead to probes of suspects, so that these are used again. */
    void answered(URI endpoint, CallKind kind) {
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
