package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.matrix.CellRun;
import dev.pinwheel.etcd.tck.matrix.Event;
import dev.pinwheel.etcd.tck.matrix.Protocol;
import dev.pinwheel.etcd.tck.matrix.State;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * OkHttp cannot cancel promptly while its socket is full, so the TCK relaxes that rule (T4.2). The exemption must also
 * apply to a wrapper with a different name.
 */
@Tag("slow")
class RenamedFactoryTest {

    @Test
    void cancelOnFullSocket_passes() throws InterruptedException {
        try (Fixture fixture = new Fixture(new Renamed("traced", new OkHttpTransportFactory()), Timeouts.DEFAULT)) {
            new CellRun(fixture).run(new Cell(Protocol.HTTP_2, State.UPLOAD_BLOCKED_BY_SOCKET, Event.CANCEL), fixture);
        }
    }

    private record Renamed(String name, TransportFactory delegate) implements TransportFactory {
        @Override
        public Set<Capability> capabilities() {
            return delegate.capabilities();
        }

        @Override
        public Transport create(TransportConfig config) {
            return delegate.create(config);
        }
    }
}
