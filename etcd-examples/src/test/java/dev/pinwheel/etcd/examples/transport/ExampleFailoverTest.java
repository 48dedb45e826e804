package dev.pinwheel.etcd.examples.transport;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;
import net.jqwik.api.Tag;

/** Tests the whole client on java.net.http: calls end correctly although that client breaks some rules. */
@Tag("other-transports")
class ExampleFailoverTest extends FailoverTck {
    @Override
    protected TransportFactory factory() {
        return new ExampleTransportFactory();
    }

    /** See T4.6 in {@link ExampleTckTest}. */
    @Override
    protected boolean checksOpenResources() {
        return false;
    }
}
