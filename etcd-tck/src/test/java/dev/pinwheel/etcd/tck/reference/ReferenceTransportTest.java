package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import org.junit.jupiter.api.Tag;

/** The reference transport keeps every rule. */
@Tag("slow")
@net.jqwik.api.Tag("slow") // jqwik does not read the tags of JUnit.
class ReferenceTransportTest extends TransportTck {
    @Override
    protected TransportFactory factory() {
        return new ReferenceTransportFactory(Flaws.none());
    }
}
