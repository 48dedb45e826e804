package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import java.util.Optional;

/** The jqwik properties of the suite. */
public enum RandomTest {
    EXCHANGES("random exchanges"),
    FAILOVER_V3("failover with the v3 API"),
    FAILOVER_V2("failover with the v2 API");

    private final String title;

    RandomTest(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Returns why the test does not apply to a transport; empty if it does. */
    public Optional<String> whyNotApplicable(TransportFactory factory) {
        if (this == FAILOVER_V3 && !factory.capabilities().contains(Capability.GRPC)) {
            return Optional.of("the transport does not declare " + Capability.GRPC);
        }
        if (this == FAILOVER_V2 && !Fixture.speaksHttp1(factory)) {
            return Optional.of("the transport does not speak HTTP/1.1");
        }
        return Optional.empty();
    }
}
