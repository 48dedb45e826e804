package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;

/** Runs the client's failover tests on this transport. */
class JettyFailoverTest extends FailoverTck {

    @Override
    protected TransportFactory factory() {
        return new JettyTransportFactory();
    }
}
