package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Engine;
import dev.pinwheel.etcd.internal.engine.Environment;
import dev.pinwheel.etcd.internal.engine.Health;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The health checks of one engine. Both engines of a client share its availability and its cluster. */
public final class HealthChecks implements Engine.Checks {
    private final EndpointMonitor monitor;
    private final Availability availability;
    private final ForeignMembers foreign;

    /** Creates the checks of the client's first engine. They send no probe before a call or a stream needs one. */
    public HealthChecks(Engine engine) {
        this(engine, new AtomicReference<>(), new ClusterIdentity(engine.environment()));
    }

    private HealthChecks(Engine engine, AtomicReference<Availability.@Nullable Outage> outage, ClusterIdentity identity) {
        Environment environment = engine.environment();
        Probes probes = new Probes(engine);
        this.monitor = new EndpointMonitor(environment, engine.rings(), probes);
        this.availability = new Availability(environment, engine.rings(), probes, engine.lookups(), outage);
        this.foreign = new ForeignMembers(environment, engine.rings(), probes, identity);
    }

    @Override
    public Health.Monitor monitor() {
        return monitor;
    }

    @Override
    public Health.Outages outages() {
        return availability;
    }

    @Override
    public Health.Membership membership() {
        return foreign;
    }

    @Override
    public Engine.Checks over(Engine engine) {
        HealthChecks other = new HealthChecks(engine, availability.outage(), foreign.identity());
        monitor.pairWith(other.monitor);
        foreign.pairWith(other.foreign);
        return other;
    }
}
