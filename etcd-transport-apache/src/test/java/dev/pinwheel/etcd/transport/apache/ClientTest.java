package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.testing.transport.SharedClientTests;

class ClientTest extends SharedClientTests {
    ClientTest() {
        super(new ApacheTransportFactory());
    }
}
