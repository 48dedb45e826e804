package dev.pinwheel.etcd.transport.jetty;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.spi.support.RoutePools;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.eclipse.jetty.util.component.LifeCycle;

/** One started HttpClient and its open exchanges. */
final class JettyTransport implements Transport {
    private static final long RELEASED_WITHIN_SECONDS = 5;

    private final HttpClient client;
    private final boolean isCustomized;
    private final TransportThreads threads;
    private final WaitingExchanges waiting;
    private final RoutePools<JettyRoute> routes;
    private final OpenExchanges open = new OpenExchanges();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CountDownLatch released = new CountDownLatch(1);

    JettyTransport(HttpClient client, TransportThreads threads, Duration idleTimeout, boolean isCustomized) {
        // Ignore routes' addresses if a customizer has set its own resolver, which may resolve hosts differently.
        boolean takesAddresses = client.getSocketAddressResolver() instanceof SocketAddressResolver.Async;
        this.routes = new RoutePools<>(
                idleTimeout,
                client.getExecutor(),
                target -> new JettyRoute(target.route().address().filter(_ -> takesAddresses), target.port()));
        this.client = client;
        this.isCustomized = isCustomized;
        this.threads = threads;
        this.waiting = client.getBean(WaitingExchanges.class);
    }

    @Override
    public void execute(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        open.start(listener).ifPresent(exchange -> RequestSender.start(client, routes, request, exchange, waiting));
    }

    @Override
    public boolean runsApplicationCode() {
        return isCustomized;
    }

    @Override
    public void close() {
        open.close();
        if (closed.compareAndSet(false, true)) {
            threads.newThread(this::release).start();
        }
        if (!threads.isCurrent()) {
            awaitReleased();
        }
    }

    /** Runs on a thread outside Jetty's pool, because stopping the pool waits for the pool's threads. */
    private void release() {
        try {
            LifeCycle.stop(client);
        } finally {
            released.countDown();
        }
    }

    private void awaitReleased() {
        try {
            // Bound the wait, so that a listener that blocks one of our threads cannot also hang close().
            boolean inTime = released.await(RELEASED_WITHIN_SECONDS, TimeUnit.SECONDS);
            if (!inTime) {
                System.getLogger(JettyTransport.class.getName())
                        .log(System.Logger.Level.WARNING, "timed out waiting for the transport's threads to stop");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
