package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.ConnectFailures;
import dev.pinwheel.etcd.spi.support.Timeouts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.impl.io.DefaultHttpClientConnectionOperator;
import org.apache.hc.client5.http.io.HttpClientConnectionOperator;
import org.apache.hc.client5.http.io.ManagedHttpClientConnection;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections for blocking calls, in a way that can always be cancelled or interrupted (T2.8): DNS lookups run on
 * another thread, and sockets come from interruptible channels. One deadline covers all of a host's addresses,
 * including TLS handshakes (T5.2).
 */
final class ClassicConnector implements HttpClientConnectionOperator {
    private final TlsSocketStrategy tls;
    private final Addresses resolver;
    private final ExecutorService lookups;
    private final ScheduledExecutorService timer;
    private final Duration connectTimeout;

    ClassicConnector(
            TlsSocketStrategy tls,
            Addresses resolver,
            ExecutorService lookups,
            ScheduledExecutorService timer,
            Duration connectTimeout) {
        this.tls = tls;
        this.resolver = resolver;
        this.lookups = lookups;
        this.timer = timer;
        this.connectTimeout = connectTimeout;
    }

    @Override
    public void connect(
            ManagedHttpClientConnection connection,
            HttpHost host,
            @Nullable InetSocketAddress localAddress,
            @Nullable TimeValue timeout,
            SocketConfig sockets,
            HttpContext context)
            throws IOException {
        InetAddress[] addresses = addressesOf(host, context);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Timeouts.millis(connectTimeout));
        ConnectFailures<IOException> failures = new ConnectFailures<>();
        for (int i = 0; ; i++) {
            HttpHost there = new HttpHost(host.getSchemeName(), addresses[i], host.getHostName(), host.getPort());
            long share = (deadline - System.nanoTime()) / (addresses.length - i);
            OpeningSocket opening = new OpeningSocket();
            try {
                connect(connection, there, opening, sockets, context, share);
                return;
            } catch (IOException failure) {
                if (Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
                IOException toReport = failures.add(failure, opening.wasAccepted());
                if (i == addresses.length - 1) {
                    throw toReport;
                }
            }
        }
    }

    private void connect(
            ManagedHttpClientConnection connection,
            HttpHost there,
            OpeningSocket opening,
            SocketConfig sockets,
            HttpContext context,
            long nanos)
            throws IOException {
        CallerExchange.onEarlyEnd(context, opening);
        Future<?> alarm = connectTimeout.isZero()
                ? CompletableFuture.completedFuture(null)
                : timer.schedule(opening::late, nanos, TimeUnit.NANOSECONDS);
        TlsSocketStrategy handshake = "https".equals(there.getSchemeName()) ? opening.noting(tls) : null;
        try {
            new DefaultHttpClientConnectionOperator(_ -> opening.socket(), null, resolver.resolver(), _ -> handshake)
                    .connect(connection, there, null, Timeout.DISABLED, sockets, context);
            opening.ready();
        } catch (IOException failure) {
            throw opening.failed(failure);
        } finally {
            alarm.cancel(false);
        }
    }

    private InetAddress[] addressesOf(HttpHost host, HttpContext context) throws IOException {
        if (!resolver.needsLookup(host)) {
            return resolver.of(host);
        }
        Future<InetAddress[]> lookup = lookups.submit(() -> resolver.of(host));
        CallerExchange.onEarlyEnd(context, () -> lookup.cancel(true));
        try {
            return lookup.get();
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException unknown ? unknown : new IOException(failure.getCause());
        } catch (CancellationException ended) {
            throw new IOException("the exchange was aborted during the DNS lookup", ended);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during the DNS lookup");
        }
    }

    /** Starts TLS in the tunnel through a customizer's proxy. */
    @Override
    public void upgrade(ManagedHttpClientConnection connection, HttpHost host, HttpContext context) throws IOException {
        Socket tunnel = connection.getSocket();
        if (tunnel == null) {
            throw new ConnectionClosedException("the proxy tunnel was closed");
        }
        connection.bind(tls.upgrade(tunnel, host.getHostName(), host.getPort(), null, context), tunnel);
    }
}
