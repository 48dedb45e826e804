package dev.pinwheel.etcd.internal.health;

import dev.pinwheel.etcd.internal.engine.Engine;
import dev.pinwheel.etcd.internal.engine.Health;

/** The health checks of one engine. Both engines of a client share its availability and its cluster. */
public final class HealthChecks implements Health {
    private final EndpointMonitor monitor;
    private final Availability availability;
    private final ForeignMembers foreign;

    /** Creates the checks of the client's first engine. They send no probe before a call or a stream needs one. */
    public HealthChecks(Engine engine) {
        this(engine, new Availability(), new ClusterIdentity(engine.events(), engine.runtime()));
    }

    private HealthChecks(Engine engine, Availability availability, ClusterIdentity identity) {
        this.monitor = new EndpointMonitor(engine);
        this.availability = availability;
        this.foreign = new ForeignMembers(engine, identity);
    }

    @Override
    public Monitor monitor() {
        return monitor;
    }

    @Override
    public Outages outages() {
        return availability;
    }

    @Override
    public Membership membership() {
        return foreign;
    }

    @Override
    public Health over(Engine engine) {
        return new HealthChecks(engine, availability, foreign.identity());
    }
}
