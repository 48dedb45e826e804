package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.testing.transport.SharedClientTests;

class ClientTest extends SharedClientTests {
    ClientTest() {
        super(new JettyTransportFactory());
    }
}
