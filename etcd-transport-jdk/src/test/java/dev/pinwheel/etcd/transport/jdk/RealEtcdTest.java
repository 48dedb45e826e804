package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.testing.transport.SharedRealEtcdTests;

class RealEtcdTest extends SharedRealEtcdTests {
    RealEtcdTest() {
        super(new JdkTransportFactory());
    }
}
