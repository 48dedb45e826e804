package dev.pinwheel.etcd.examples.transport;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;
import net.jqwik.api.Tag;

/**
 * Runs the failover tests on the example transport. Calls must complete correctly even though java.net.http violates
 * some transport rules.
 */
@Tag("other-transports")
class ExampleFailoverTest extends FailoverTck {
    @Override
    protected TransportFactory factory() {
        return new ExampleTransportFactory();
    }
}
