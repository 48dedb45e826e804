package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.testing.transport.SharedClientTests;

class ClientTest extends SharedClientTests {
    ClientTest() {
        super(new JdkTransportFactory());
    }
}
