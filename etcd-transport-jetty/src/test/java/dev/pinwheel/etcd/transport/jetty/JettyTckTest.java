package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import org.junit.jupiter.api.Tag;

/** Runs the certification suite for rules T. */
@Tag("other-transports")
@net.jqwik.api.Tag("other-transports") // jqwik does not read the tags of JUnit.
class JettyTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JettyTransportFactory();
    }
}
