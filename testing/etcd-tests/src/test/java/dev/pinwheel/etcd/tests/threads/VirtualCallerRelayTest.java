package dev.pinwheel.etcd.tests.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A virtual thread leaves a v3 exchange to a blocking transport's own thread, unless interceptors may need it. */
class VirtualCallerRelayTest {
    private final AtomicBoolean ranOnCaller = new AtomicBoolean();

    @ParameterizedTest
    @CsvSource({
        "okhttp, true, false, false",
        "okhttp, true, true, true",
        "okhttp, false, false, true",
        "jdk, true, false, true"
    })
    void blockingPut(String transport, boolean isVirtual, boolean hasInterceptors, boolean runsOnCaller) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient client = Timeouts.steady(EtcdClient.builder())
                        .endpoints(cluster.endpoints())
                        .transport(recording(Transports.named(transport), hasInterceptors))
                        .build()) {
            client.kv().get("connected");
            ranOnCaller.set(false);
            Thread.Builder threads = isVirtual ? Thread.ofVirtual() : Thread.ofPlatform();

            CompletableFuture.runAsync(() -> client.kv().put("a", "1"), threads::start)
                    .join();

            assertThat(ranOnCaller.get()).isEqualTo(runsOnCaller);
            assertThat(client.kv().get("a")).isPresent();
        }
    }

    private TransportFactory recording(TransportFactory factory, boolean hasInterceptors) {
        return new TransportFactory() {
            @Override
            public String name() {
                return "recording";
            }

            @Override
            public Set<Capability> capabilities() {
                return factory.capabilities();
            }

            @Override
            public Transport create(TransportConfig config) {
                return new Recording(factory.create(config), hasInterceptors, ranOnCaller);
            }
        };
    }

    private record Recording(Transport real, boolean runsApplicationCode, AtomicBoolean ranOnCaller)
            implements Transport {
        @Override
        public void execute(HttpRequest request, ResponseListener listener) {
            real.execute(request, listener);
        }

        @Override
        public void executeOnCaller(HttpRequest request, ResponseListener listener) {
            ranOnCaller.set(true);
            real.executeOnCaller(request, listener);
        }

        @Override
        public void close() {
            real.close();
        }
    }
}
