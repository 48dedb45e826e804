package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import java.util.List;
import java.util.Set;

/** A transport that connects a client to {@link FakeCluster}s. */
record FakeClusters(List<FakeCluster> clusters) implements TransportFactory {

    @Override
    public String name() {
        return "fake";
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.GRPC, Capability.ROUTES);
    }

    @Override
    public Transport create(TransportConfig config) {
        OpenExchanges open = new OpenExchanges();
        Timer timer = new Timer(VirtualTime.runtime(), "fake-clusters");
        return new Transport() {
            @Override
            public void execute(HttpRequest request, ResponseListener listener) {
                open.start(listener)
                        .ifPresent(exchange -> clusters.forEach(cluster -> cluster.serve(request, exchange, timer)));
            }

            @Override
            public void close() {
                open.close();
                timer.close();
            }
        };
    }
}
