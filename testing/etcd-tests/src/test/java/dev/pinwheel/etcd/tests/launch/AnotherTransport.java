package dev.pinwheel.etcd.tests.launch;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.util.Set;

/** A stub for a custom transport that an application registers. */
public final class AnotherTransport implements TransportFactory {

    /** {@link java.util.ServiceLoader} requires a public constructor. */
    public AnotherTransport() {}

    @Override
    public String name() {
        return "another";
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of();
    }

    @Override
    public Transport create(TransportConfig config) {
        throw new IllegalStateException("the test does not use this transport");
    }
}
