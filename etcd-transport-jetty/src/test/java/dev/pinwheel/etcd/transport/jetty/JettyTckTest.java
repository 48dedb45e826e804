package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import org.junit.jupiter.api.Tag;

/** Runs the certification suite for rules T. Its random tests always run, because jqwik ignores the tags of JUnit. */
@Tag("other-transports")
class JettyTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JettyTransportFactory();
    }
}
