package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.testing.transport.SharedRealEtcdTests;

class RealEtcdTest extends SharedRealEtcdTests {
    RealEtcdTest() {
        super(new JettyTransportFactory());
    }
}
