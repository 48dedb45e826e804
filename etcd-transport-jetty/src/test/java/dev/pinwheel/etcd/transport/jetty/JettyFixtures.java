package dev.pinwheel.etcd.transport.jetty;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.time.Duration;

final class JettyFixtures {
    /**
     * These expire only if something hangs. Even the long timeout is shorter than the default connection idle timeout.
     */
    private static final Timeouts TIMEOUTS = new Timeouts(3);

    static final Duration LONG_TIMEOUT = TIMEOUTS.longTimeout();

    private JettyFixtures() {}

    /** Uses a connect timeout that is longer than any wait in the tests, so that it cannot mask a broken cancel. */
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
        return new JettyTransportFactory().create(config().build());
    }

    static RecordingListener execute(Transport transport, HttpRequest request) {
        return execute(transport, request, RecordingListener.unlimited());
    }

    static RecordingListener execute(Transport transport, HttpRequest request, RecordingListener listener) {
        transport.execute(request, listener);
        return listener;
    }
}
