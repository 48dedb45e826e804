package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.time.Duration;
import java.util.function.UnaryOperator;

final class ApacheFixtures {
    /** Long enough to expire only if something hangs, but shorter than the default connection idle timeout. */
    static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);

    private ApacheFixtures() {}

    /** Uses a connect timeout that is longer than any wait in the tests, so that it cannot mask a broken cancel. */
    static TransportConfig.Builder config() {
        return TransportConfig.builder().connectTimeout(LONG_TIMEOUT.multipliedBy(2));
    }

    /** Returns a fixture with timeouts so long that they expire only if something hangs. */
    static Fixture fixture(ApacheTransportFactory factory) {
        return new Fixture(factory, new Timeouts(3));
    }

    static Transport transport() {
        return transport(options -> options);
    }

    static Transport transport(UnaryOperator<TransportConfig.Builder> options) {
        return transport(new ApacheTransportFactory(), options);
    }

    static Transport transport(ApacheTransportFactory factory, UnaryOperator<TransportConfig.Builder> options) {
        return factory.create(options.apply(config()).build());
    }

    static RecordingListener execute(Transport transport, HttpRequest request) {
        return execute(transport, request, RecordingListener.unlimited());
    }

    static RecordingListener execute(Transport transport, HttpRequest request, RecordingListener listener) {
        transport.execute(request, listener);
        return listener;
    }

    /** Calls the blocking {@code executeOnCaller} on a new thread, and returns that thread. */
    static Thread executeOnCaller(Transport transport, HttpRequest request, RecordingListener listener) {
        return Thread.ofPlatform()
                .name("test-caller")
                .daemon()
                .start(() -> transport.executeOnCaller(request, listener));
    }
}
