package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.time.Duration;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;

final class OkHttpFixtures {
    /**
     * These expire only if something hangs. Even the long timeout is shorter than the default connection idle timeout.
     */
    private static final Timeouts TIMEOUTS = new Timeouts(3);

    static final Duration LONG_TIMEOUT = TIMEOUTS.longTimeout();

    private OkHttpFixtures() {}

    static Fixture fixture() {
        return fixture(_ -> {});
    }

    static Fixture fixture(Consumer<OkHttpClient.Builder> customizer) {
        return new Fixture(new OkHttpTransportFactory().customize(customizer), TIMEOUTS);
    }
}
