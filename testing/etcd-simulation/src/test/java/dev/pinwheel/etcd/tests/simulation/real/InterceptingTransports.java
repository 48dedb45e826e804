package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Creates real transports for one client, and wraps each exchange in an {@link InterceptedExchange}. */
final class InterceptingTransports implements TransportFactory {
    private final TransportFactory real;
    private final Traffic traffic;
    private final SerialScheduler scheduler;
    private final String client;
    private final ClientRelays relays;
    private final boolean callerRuns;
    private final List<InterceptedExchange> exchanges = new ArrayList<>();

    InterceptingTransports(
            TransportFactory real, Traffic traffic, String client, ClientRelays relays, boolean callerRuns) {
        this.real = real;
        this.traffic = traffic;
        this.scheduler = traffic.scheduler;
        this.client = client;
        this.relays = relays;
        this.callerRuns = callerRuns;
    }

    @Override
    public String name() {
        return real.name();
    }

    @Override
    public Set<Capability> capabilities() {
        return real.capabilities().stream()
                .filter(capability -> callerRuns || capability != Capability.CALLER_RUNS)
                .collect(Collectors.toSet());
    }

    @Override
    public Transport create(TransportConfig config) {
        return new InterceptingTransport(real.create(config.toBuilder()
                .threads(scheduler.freeThreads(client, name()))
                .build()));
    }

    /** Returns the exchanges that are still open. */
    List<InterceptedExchange> open() {
        exchanges.removeIf(InterceptedExchange::hasEnded);
        return List.copyOf(exchanges);
    }

    private final class InterceptingTransport implements Transport {
        private final Transport transport;
        private final OpenExchanges open = new OpenExchanges();

        InterceptingTransport(Transport transport) {
            this.transport = transport;
        }

        @Override
        public void execute(HttpRequest request, ResponseListener listener) {
            open.start(listener, signal -> scheduler.unlessPaused(client, signal))
                    .ifPresent(near -> start(request, near, rpc -> transport.execute(request, rpc)));
        }

        @Override
        public void executeOnCaller(HttpRequest request, ResponseListener listener) {
            Thread caller = Thread.currentThread();
            Queue<Runnable> work = new ArrayDeque<>();
            Consumer<Runnable> onCaller = task -> {
                work.add(task);
                LockSupport.unpark(caller);
            };
            open.start(listener, onCaller::accept).ifPresent(near -> {
                InterceptedExchange exchange = start(
                        request,
                        near,
                        rpc -> onCaller.accept(() -> scheduler.outside(() -> transport.executeOnCaller(request, rpc))));
                workUntilEnd(work, exchange, near);
            });
        }

        private void workUntilEnd(Queue<Runnable> work, InterceptedExchange exchange, Exchange near) {
            boolean wasInterrupted = false;
            while (!work.isEmpty() || !exchange.hasEnded()) {
                if (!work.isEmpty()) {
                    work.remove().run();
                } else if (Thread.interrupted()) {
                    wasInterrupted = true;
                    near.cancel();
                } else {
                    scheduler.outside(LockSupport::park);
                }
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public boolean runsApplicationCode() {
            return false; // Lets the client batch gets.
        }

        @Override
        public void close() {
            open.close();
            scheduler.outside(transport::close);
        }

        private InterceptedExchange start(HttpRequest request, SerialExchange near, Consumer<Rpc> connect) {
            InterceptedExchange exchange = new InterceptedExchange(traffic, client, relays, request, near, connect);
            exchanges.add(exchange);
            exchange.start();
            return exchange;
        }
    }
}
