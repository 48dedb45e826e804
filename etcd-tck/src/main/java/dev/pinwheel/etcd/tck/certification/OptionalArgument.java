package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.TransportFactory;

/** An enum argument of a test that applies only to some transports. */
public interface OptionalArgument {
    boolean appliesTo(TransportFactory factory);
}
