package dev.pinwheel.etcd.tests.v3.leases;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tests.support.DiscardingListener;
import dev.pinwheel.etcd.tests.support.IdleExchange;
import dev.pinwheel.etcd.tests.support.InterceptingTransport;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A transport that simulates a write delayed in the network. The client sees a broken connection, and etcd receives the
 * write only when the test calls {@link #deliver}.
 */
final class LateTransactions extends InterceptingTransport {
    private final AtomicBoolean isHolding = new AtomicBoolean();
    private final CompletableFuture<Runnable> held = new CompletableFuture<>();

    LateTransactions() {
        super("jdk");
    }

    /** Holds back the next put or transaction. */
    void holdNext() {
        isHolding.set(true);
    }

    /** Sends the delayed write, and waits for etcd's response. */
    void deliver() {
        held.join().run();
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> all = new HashSet<>(super.capabilities());
        all.remove(Capability.CALLER_RUNS);
        return all;
    }

    @Override
    protected void intercept(
            Transport real, HttpRequest request, ResponseListener listener, Consumer<ResponseListener> proceed) {
        if (request.uri().getPath().matches(".*KV/(Txn|Put)") && isHolding.getAndSet(false)) {
            held.complete(() -> DiscardingListener.send(real, request).join());
            listener.onStart(new IdleExchange());
            listener.onFailure(new TransportException(
                    TransportException.Kind.CONNECTION_LOST, false, "held back by the test", null));
        } else {
            proceed.accept(listener);
        }
    }
}
