package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.testing.TckSample;
import org.junit.jupiter.api.Tag;

/** Runs the certification suite for rules T. The default run includes only a sample. */
@Tag(Sampled.TAG)
@Tag(TckSample.TAG)
@net.jqwik.api.Tag(Sampled.TAG)
class JettyTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new JettyTransportFactory();
    }
}
