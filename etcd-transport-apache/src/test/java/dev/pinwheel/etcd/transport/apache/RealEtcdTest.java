package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.testing.transport.SharedRealEtcdTests;

class RealEtcdTest extends SharedRealEtcdTests {
    RealEtcdTest() {
        super(new ApacheTransportFactory());
    }
}
