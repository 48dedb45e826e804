package dev.pinwheel.etcd.tck.reference;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.certification.RealTime;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests that the TCK rejects a blocking {@code cancel()} (T4.1), even one that returns after a few seconds. */
class BlockingCancelTest {

    @Test
    @RealTime
    void cancelThatBlocksForEightSeconds_failsTheSuite() {
        PostDiscoveryFilter filter = test -> FilterResult.includedIf(test.getSource()
                .filter(source -> source instanceof MethodSource method
                        && method.getMethodName().equals("cancelDuringCallback_returnsAtOnce"))
                .isPresent());

        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(Suite.class))
                .filters(filter)
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.failed(1).succeeded(0));
    }

    static class Suite extends TransportTck {
        @Override
        protected TransportFactory factory() {
            return new BlockingFactory();
        }

        @Override
        protected double timeFactor() {
            return 1;
        }

        @Override
        protected Path reports() {
            return Path.of("target", "etcd-tck", "flaws");
        }
    }

    private static final class BlockingFactory implements TransportFactory {
        @Override
        public String name() {
            return "blocks in cancel";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of();
        }

        @Override
        public Transport create(TransportConfig config) {
            Transport transport = new ReferenceTransportFactory(Flaws.none()).create(config);
            return new Transport() {
                @Override
                public void execute(HttpRequest request, ResponseListener listener) {
                    transport.execute(request, new Listener(listener, new CompletableFuture<>()));
                }

                @Override
                public void close() {
                    transport.close();
                }
            };
        }
    }

    private record Listener(ResponseListener listener, CompletableFuture<Boolean> end) implements ResponseListener {
        @Override
        public void onStart(Exchange exchange) {
            listener.onStart(new Exchange() {
                @Override
                public void request(long chunks) {
                    exchange.request(chunks);
                }

                @Override
                public void cancel() {
                    exchange.cancel();
                    end.completeOnTimeout(false, 8, TimeUnit.SECONDS).join();
                }
            });
        }

        @Override
        public void onHeaders(ResponseHead head) {
            listener.onHeaders(head);
        }

        @Override
        public void onData(ByteBuffer chunk) {
            listener.onData(chunk);
        }

        @Override
        public void onComplete() {
            end.complete(true);
            listener.onComplete();
        }

        @Override
        public void onFailure(TransportException failure) {
            end.complete(true);
            listener.onFailure(failure);
        }
    }
}
