package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;
import dev.pinwheel.etcd.testing.Sampled;
import net.jqwik.api.Tag;

/** Runs the client's failover tests on this transport. */
@Tag(Sampled.TAG)
class ApacheFailoverTest extends FailoverTck {

    @Override
    protected TransportFactory factory() {
        return new ApacheTransportFactory();
    }
}
