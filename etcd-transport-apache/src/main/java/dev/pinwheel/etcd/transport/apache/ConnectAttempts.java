package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.ConnectFailures;
import dev.pinwheel.etcd.spi.support.Timeouts;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.nio.ManagedAsyncClientConnection;
import org.apache.hc.core5.concurrent.BasicFuture;
import org.apache.hc.core5.concurrent.Cancellable;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.reactor.IOSession;
import org.jspecify.annotations.Nullable;

/**
 * Opens one connection: tries the addresses of its host in turn, TLS handshakes included, within one deadline. Each
 * address has an equal share of the time that is left.
 */
final class ConnectAttempts {

    /** Opens a connection to one address. */
    interface Opener {

        /**
         * Starts connecting.
         *
         * @param connected receives the TCP connection, before the TLS handshake
         * @param ready receives the connection once it can carry requests
         */
        void open(
                InetAddress address, Consumer<IOSession> connected, FutureCallback<ManagedAsyncClientConnection> ready);
    }

    private final InetAddress[] addresses;
    private final Opener opener;
    private final Consumer<Cancellable> exchange;
    private final BasicFuture<ManagedAsyncClientConnection> result;
    private final ScheduledExecutorService timer;
    private final boolean limited;
    private final long deadline;
    private final ConnectFailures<Exception> failures = new ConnectFailures<>();
    private int tried;

    /**
     * Prepares to connect.
     *
     * @param exchange registers a step to cancel if the exchange ends before its request is sent
     * @param limit the connect timeout, or zero for none
     */
    ConnectAttempts(
            InetAddress[] addresses,
            Opener opener,
            Consumer<Cancellable> exchange,
            BasicFuture<ManagedAsyncClientConnection> result,
            ScheduledExecutorService timer,
            Duration limit) {
        this.addresses = addresses;
        this.opener = opener;
        this.exchange = exchange;
        this.result = result;
        this.timer = timer;
        this.limited = !limit.isZero();
        this.deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Timeouts.millis(limit));
    }

    /** Tries the next address. Must not be called again until that attempt has failed. */
    void next() {
        int left = addresses.length - tried;
        Attempt attempt = new Attempt();
        exchange.accept(attempt);
        attempt.start(addresses[tried++], (deadline - System.nanoTime()) / left);
    }

    private final class Attempt implements FutureCallback<ManagedAsyncClientConnection>, Cancellable {
        private final AtomicBoolean decided = new AtomicBoolean();
        private volatile boolean unwanted;
        private volatile @Nullable IOSession session;
        private volatile @Nullable Future<?> alarm;

        void start(InetAddress address, long nanos) {
            if (unwanted) {
                return;
            }
            try {
                if (limited) {
                    alarm = timer.schedule(this::timedOut, nanos, TimeUnit.NANOSECONDS);
                }
                opener.open(address, this::connected, this);
            } catch (RuntimeException closed) {
                failed(closed);
            }
        }

        private void connected(IOSession opened) {
            session = opened;
            if (unwanted) {
                opened.close(CloseMode.IMMEDIATE);
            }
        }

        @Override
        public void completed(ManagedAsyncClientConnection ready) {
            if (decide()) {
                result.completed(ready);
            }
        }

        @Override
        public void failed(Exception failure) {
            if (decide()) {
                goOn(session == null ? failure : TransportFailures.ofHandshake(failure));
            }
        }

        @Override
        public void cancelled() {
            failed(new ConnectionClosedException("HttpClient cancelled the connection attempt"));
        }

        private void timedOut() {
            if (decide()) {
                close();
                goOn(new ConnectTimeoutException(
                        session == null
                                ? "the server did not accept the connection within the connect timeout"
                                : "the server did not finish the TLS handshake within the connect timeout"));
            }
        }

        /** Closes the connection even if it is ready: no request has been sent on it. */
        @Override
        public boolean cancel() {
            close();
            return decide();
        }

        /**
         * Closes the connection, now or as soon as it is established.
         *
         * <p>Does not cancel HttpCore's connection request, because cancelling while HttpCore is opening the socket
         * would leak it: the socket would stay open without being passed to any callback.
         */
        private void close() {
            unwanted = true;
            IOSession opened = session;
            if (opened != null) {
                opened.close(CloseMode.IMMEDIATE);
            }
        }

        private boolean decide() {
            boolean first = decided.compareAndSet(false, true);
            Future<?> running = alarm;
            if (first && running != null) {
                running.cancel(false);
            }
            return first;
        }

        private void goOn(Exception failure) {
            Exception toReport = failures.add(failure, session != null);
            if (tried == addresses.length) {
                result.failed(toReport);
            } else {
                next();
            }
        }
    }
}
