package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;

/** Runs the client's failover tests on this transport. */
class OkHttpFailoverTest extends FailoverTck {

    @Override
    protected TransportFactory factory() {
        return new OkHttpTransportFactory();
    }
}
