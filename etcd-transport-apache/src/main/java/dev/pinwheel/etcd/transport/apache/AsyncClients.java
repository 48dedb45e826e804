package dev.pinwheel.etcd.transport.apache;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.RoutePools;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.jspecify.annotations.Nullable;

/**
 * Owns the asynchronous client, and replaces it if one of its threads dies. After an {@link Error}, HttpCore neither
 * restarts an I/O thread nor reliably fails its exchanges. Thread-safe.
 *
 * <p>The dying thread shuts the broken client down, because that can block. The next request starts the new client.
 */
final class AsyncClients {
    private static final TimeValue SHUTDOWN_TIMEOUT = TimeValue.ofMilliseconds(200);
    private static final long FULL_HEAP_PAUSE_MILLIS = 100;

    private final Supplier<RoutePools<RoutePool>> newRoutes;
    private final HttpAsyncClientBuilder builder;
    private final Generation first; // Stays open until close(), because it closes a customizer's connection manager.
    private volatile Generation current;
    private volatile @Nullable Generation starting; // Owns the threads that the builder creates.
    private volatile boolean isClosed;

    AsyncClients(
            TransportConfig config,
            Consumer<HttpAsyncClientBuilder> customizer,
            Supplier<RoutePools<RoutePool>> newRoutes) {
        this.newRoutes = newRoutes;
        builder = NativeClient.builder(config, loop -> config.threads().newThread(watched(loop)), () -> isClosed);
        customizer.accept(builder);
        first = new Generation();
        current = first;
        builder.setConnectionManagerShared(true);
        first.start();
    }

    private Runnable watched(Runnable loop) {
        Generation owner = requireNonNull(starting);
        return () -> {
            try {
                loop.run();
            } finally {
                owner.onThreadEnded();
            }
        };
    }

    /** Returns a working client. If none can be started, fails the exchange and returns null. */
    @Nullable
    Generation workingFor(HttpRequest request, SerialExchange exchange) {
        try {
            return current.isBroken ? replaceIfBroken() : current;
        } catch (RuntimeException | Error notStarted) {
            exchange.fail(new Failures(request.uri()).unsendable(notStarted)); // The next request tries again.
            return null;
        }
    }

    private synchronized Generation replaceIfBroken() {
        if (current.isBroken && !isClosed) {
            Generation next = new Generation();
            next.start();
            current = next;
        }
        return current;
    }

    void closeIdle(TimeValue limit) {
        current.routes.all().forEach(pool -> pool.closeIdle(limit));
    }

    /** Stops replacing clients and logging their failures, because the transport has begun to close. */
    synchronized void beginClose() {
        isClosed = true;
    }

    /** Closes the clients. Must follow {@link #beginClose}. */
    void close() {
        current.shutDown();
        first.client.close(CloseMode.IMMEDIATE);
    }

    /** An asynchronous client, with the connections and exchanges that depend on its threads. */
    final class Generation {
        private final RoutePools<RoutePool> routes;
        private final Set<ApacheExchange> active = ConcurrentHashMap.newKeySet();
        private final CloseableHttpAsyncClient client;
        private volatile boolean isBroken;

        private Generation() {
            starting = this;
            routes = newRoutes.get();
            client = builder.build();
        }

        private void start() {
            try {
                client.start();
            } catch (RuntimeException | Error noThread) {
                client.close(CloseMode.IMMEDIATE); // Its selectors are already open.
                throw noThread;
            }
        }

        RoutePools<RoutePool> routes() {
            return routes;
        }

        void send(HttpRequest request, SerialExchange exchange) {
            ApacheExchange.send(client, routes, active, request, exchange);
            if (isBroken) {
                failExchanges(); // The dying thread may have missed this one.
            }
        }

        private void onThreadEnded() {
            if (!markBroken() || isClosed) {
                return;
            }
            while (true) {
                try {
                    failExchanges();
                    shutDown();
                    return;
                } catch (VirtualMachineError heapIsFull) {
                    if (isClosed) {
                        throw heapIsFull;
                    }
                    pause();
                }
            }
        }

        /** Returns whether this is the first thread to end. Does not allocate. */
        private synchronized boolean markBroken() {
            boolean isFirst = !isBroken;
            isBroken = true;
            return isFirst;
        }

        private void pause() {
            try {
                Thread.sleep(FULL_HEAP_PAUSE_MILLIS);
            } catch (InterruptedException | OutOfMemoryError interrupted) {
                // Closing the client interrupts its threads, but this one still has to finish the cleanup.
            }
        }

        private void failExchanges() {
            for (ApacheExchange exchange : active) {
                try {
                    exchange.abort(new TransportException(
                            Kind.CONNECTION_LOST, false, "an HttpClient I/O thread has died", null));
                } catch (RuntimeException notClosed) {
                    exchange.failed(notClosed);
                }
            }
        }

        private void shutDown() {
            routes.close();
            client.initiateShutdown();
            awaitShutdown();
            if (!equals(first)) {
                client.close(CloseMode.IMMEDIATE);
            }
        }

        /**
         * Waits briefly for HttpCore's I/O threads to exit, because closing a selector while its thread is opening a
         * socket would leak that socket. The wait times out if a server is not accepting a pending connection.
         */
        private void awaitShutdown() {
            boolean isInterrupted = Thread.interrupted(); // Clear the flag, or the wait would throw immediately.
            try {
                client.awaitShutdown(SHUTDOWN_TIMEOUT);
            } catch (InterruptedException interrupted) {
                isInterrupted = true;
            } finally {
                if (isInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
