package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.FailoverTck;
import net.jqwik.api.Tag;

/** Tests the client on the reference transport. */
@Tag("other-transports")
class ReferenceFailoverTest extends FailoverTck {
    @Override
    protected TransportFactory factory() {
        return new ReferenceTransportFactory(Flaws.none());
    }
}
