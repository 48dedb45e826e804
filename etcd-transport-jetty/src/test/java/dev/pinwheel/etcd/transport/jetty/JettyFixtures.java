package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Creates what many tests need. */
final class JettyFixtures {
    /** Timeouts that only a hang reaches. The long one is below the default idle timeout of connections. */
    private static final Timeouts TIMEOUTS = new Timeouts(3);

    static final Duration LONG_TIMEOUT = TIMEOUTS.longTimeout();

    private JettyFixtures() {}

    /** The connect timeout is longer than any wait, so it cannot hide a cancellation that has no effect. */
    static TransportConfig.Builder config() {
        return TransportConfig.builder().connectTimeout(LONG_TIMEOUT.multipliedBy(2));
    }

    static Fixture fixture() {
        return fixture(new JettyTransportFactory());
    }

    static Fixture fixture(JettyTransportFactory factory) {
        return new Fixture(factory, TIMEOUTS);
    }

    static Transport transport() {
        return transport(builder -> builder);
    }

    static Transport transport(UnaryOperator<TransportConfig.Builder> options) {
        return new JettyTransportFactory().create(options.apply(config()).build());
    }

    static RecordingListener execute(Transport transport, HttpRequest request) {
        return execute(transport, request, RecordingListener.unlimited());
    }

    static RecordingListener execute(Transport transport, HttpRequest request, RecordingListener listener) {
        transport.execute(request, listener);
        return listener;
    }
}
