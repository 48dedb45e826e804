package dev.pinwheel.etcd.tests.jdkhttp;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;

/** Tests the whole client on java.net.http: calls end correctly although that client breaks some rules. */
class JdkFailoverTest extends FailoverTck {
    @Override
    protected TransportFactory factory() {
        return new JdkTransportFactory();
    }

    /** See T4.6 in {@link JdkTransportTckTest}. */
    @Override
    protected boolean checksOpenResources() {
        return false;
    }
}
