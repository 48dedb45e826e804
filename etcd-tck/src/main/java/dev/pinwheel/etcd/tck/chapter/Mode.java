package dev.pinwheel.etcd.tck.chapter;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.certification.OptionalArgument;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Assumptions;

/** Execution modes that take different code paths in an HTTP stack. */
enum Mode implements OptionalArgument {
    HTTP_1,
    HTTP_1_ON_CALLER,
    HTTP_2,
    HTTP_2_ON_CALLER;

    boolean isHttp2() {
        return this == HTTP_2 || this == HTTP_2_ON_CALLER;
    }

    private boolean isOnCaller() {
        return this == HTTP_1_ON_CALLER || this == HTTP_2_ON_CALLER;
    }

    Transport transport(Fixture fixture) {
        return transport(fixture, options -> options);
    }

    /** Creates a transport, or skips the test if the factory lacks this mode. */
    Transport transport(Fixture fixture, UnaryOperator<TransportConfig.Builder> options) {
        Assumptions.assumeTrue(appliesTo(fixture.factory()), "the transport does not support the mode " + this);
        return fixture.transport(all -> options.apply(all.http2(isHttp2() ? Http2.PRIOR_KNOWLEDGE : Http2.OFF)));
    }

    @Override
    public boolean appliesTo(TransportFactory factory) {
        Set<Capability> declared = factory.capabilities();
        return switch (this) {
            case HTTP_1 -> Fixture.speaksHttp1(factory);
            case HTTP_1_ON_CALLER -> declared.contains(Capability.CALLER_RUNS) && Fixture.speaksHttp1(factory);
            case HTTP_2 -> declared.contains(Capability.GRPC);
            // Transports from before ROUTES were certified without this mode.
            case HTTP_2_ON_CALLER ->
                declared.containsAll(Set.of(Capability.GRPC, Capability.CALLER_RUNS, Capability.ROUTES));
        };
    }

    RecordingListener execute(Fixture fixture, Transport transport, HttpRequest request) throws InterruptedException {
        return isOnCaller() ? fixture.executeOnCaller(transport, request) : fixture.execute(transport, request);
    }
}
