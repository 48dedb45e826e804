package dev.pinwheel.etcd.tests.v3.leases;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportFactory;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Holds back a write when a test wants it, as a slow network does: the client sees a broken connection. */
final class LateTransactions implements TransportFactory {
    private final TransportFactory real = ServiceLoader.load(TransportFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(factory -> factory.name().equals("jdk"))
            .findFirst()
            .orElseThrow();
    private final AtomicBoolean isHolding = new AtomicBoolean();
    private final CompletableFuture<Consumer<ResponseListener>> held = new CompletableFuture<>();

    /** Holds back the next put or transaction. */
    void holdNext() {
        isHolding.set(true);
    }

    /** Sends the write that was held back, and waits until etcd has answered. */
    void deliver() {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        held.join().accept(new Ignoring(answered));
        answered.join();
    }

    @Override
    public String name() {
        return "late";
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> all = new HashSet<>(real.capabilities());
        all.remove(Capability.CALLER_RUNS);
        return all;
    }

    @Override
    public Transport create(TransportConfig config) {
        Transport transport = real.create(config);
        return new Transport() {
            @Override
            public void execute(HttpRequest request, ResponseListener listener) {
                if (request.uri().getPath().matches(".*KV/(Txn|Put)") && isHolding.getAndSet(false)) {
                    held.complete(late -> transport.execute(request, late));
                    listener.onStart(new Idle());
                    listener.onFailure(new TransportException(
                            TransportException.Kind.CONNECTION_LOST, false, "held back by the test", null));
                } else {
                    transport.execute(request, listener);
                }
            }

            @Override
            public void close() {
                transport.close();
            }
        };
    }

    private record Idle() implements Exchange {
        @Override
        public void request(long chunks) {
            // There is no response.
        }

        @Override
        public void cancel() {
            // The exchange has failed already.
        }
    }

    private record Ignoring(CompletableFuture<Void> answered) implements ResponseListener {
        @Override
        public void onStart(Exchange exchange) {
            exchange.request(Long.MAX_VALUE);
        }

        @Override
        public void onHeaders(ResponseHead head) {
            // The client no longer waits for it.
        }

        @Override
        public void onData(ByteBuffer chunk) {
            // The client no longer waits for it.
        }

        @Override
        public void onComplete() {
            answered.complete(null);
        }

        @Override
        public void onFailure(TransportException failure) {
            answered.completeExceptionally(failure);
        }
    }
}
