package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.testing.Sampled;
import org.junit.jupiter.api.Tag;

/** Runs the certification suite for rules T. Its random tests always run, because jqwik ignores the tags of JUnit. */
@Tag("other-transports")
@net.jqwik.api.Tag(Sampled.TAG)
class ApacheTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new ApacheTransportFactory();
    }
}
