package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on the reference transport, which must pass every rule. */
@Tag("slow")
@Tag("nightly")
@net.jqwik.api.Tag("slow") // jqwik ignores JUnit's tags.
class ReferenceTransportTest extends TransportTck {
    @Override
    protected TransportFactory factory() {
        return new ReferenceTransportFactory(Flaws.none());
    }
}
