package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.testing.TckSample;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on this transport. The default build runs only a sample of its tests. */
@Tag(Sampled.TAG)
@Tag(TckSample.TAG)
@net.jqwik.api.Tag(Sampled.TAG)
class OkHttpTckTest extends TransportTck {

    @Override
    protected TransportFactory factory() {
        return new OkHttpTransportFactory();
    }
}
