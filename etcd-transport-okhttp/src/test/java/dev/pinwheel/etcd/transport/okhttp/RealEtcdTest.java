package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.testing.transport.SharedRealEtcdTests;

class RealEtcdTest extends SharedRealEtcdTests {
    RealEtcdTest() {
        super(new OkHttpTransportFactory());
    }
}
