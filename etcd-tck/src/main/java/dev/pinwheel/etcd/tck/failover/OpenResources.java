package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.NewSockets;
import dev.pinwheel.etcd.tck.fixture.RecordingThreadFactory;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Creates transports with another factory, and finds their threads and sockets that are still open. */
final class OpenResources implements TransportFactory {
    private final TransportFactory factory;
    private final RecordingThreadFactory threads = new RecordingThreadFactory();
    private final NewSockets sockets = new NewSockets();

    OpenResources(TransportFactory factory) {
        this.factory = factory;
    }

    @Override
    public String name() {
        return factory.name();
    }

    @Override
    public Set<Capability> capabilities() {
        return factory.capabilities();
    }

    @Override
    public Transport create(TransportConfig config) {
        return factory.create(config.toBuilder().threads(threads).build());
    }

    /** Returns the threads that run, and on Linux the open sockets to these servers. */
    List<String> find(List<URI> servers) {
        Stream<String> running = threads.alive().stream().map(Thread::getName);
        return Stream.concat(running, sockets.to(servers)).toList();
    }
}
