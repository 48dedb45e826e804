package dev.pinwheel.etcd.transport.okhttp;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.support.ExchangeThread;
import dev.pinwheel.etcd.spi.support.OpenExchanges;
import dev.pinwheel.etcd.spi.support.RoutePools;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import dev.pinwheel.etcd.spi.support.Timeouts;
import dev.pinwheel.etcd.spi.support.VirtualThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/** Runs exchanges on OkHttp's client, and owns their threads, sockets and timer. */
final class OkHttpTransport implements Transport {
    private static final int THREAD_IDLE_SECONDS = 10;

    private final TransportConfig config;
    private final ExecutorService threads;
    private final ScheduledThreadPoolExecutor timer;
    private final TcpSocketFactory sockets;
    private final RoutePools<RouteClient> routes;
    private final NativeUrls urls;
    private final OpenExchanges open = new OpenExchanges();

    OkHttpTransport(TransportConfig config, Consumer<OkHttpClient.Builder> customizer) {
        this.config = config;
        threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                config.threads());
        timer = Timeouts.timer(config.threads());
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // Tasks that come after close.
        sockets = new TcpSocketFactory(config.http2() == Http2.PRIOR_KNOWLEDGE, threads);
        NativeClient client = new NativeClient(config, threads, sockets, customizer);
        routes = new RoutePools<>(config.connectionIdleTimeout(), threads, client::clientFor);
        urls = new NativeUrls(config.http2() != Http2.OFF);
    }

    @Override
    public void execute(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        ExchangeThread thread = new ExchangeThread();
        open.start(listener, thread).ifPresent(exchange -> {
            if (!beginOnOwnThread(request, exchange, thread)) {
                thread.run(exchange);
            }
        });
    }

    @Override
    public void executeOnCaller(HttpRequest request, ResponseListener listener) {
        requireNonNull(request, "request");
        ExchangeThread caller = new ExchangeThread();
        open.start(listener, caller).ifPresent(exchange -> {
            if (needsOwnThread(request)) {
                ExchangeThread network = new ExchangeThread();
                beginOnOwnThread(request, exchange, network);
                caller.run(exchange);
                network.execute(() -> {}); // Wakes the thread, which then sees that the exchange has ended.
            } else {
                begin(request, exchange, caller);
                caller.run(exchange);
            }
        });
    }

    private boolean needsOwnThread(HttpRequest request) {
        return switch (config.http2()) {
            case OFF -> false;
            // An interrupt closes the channel that its thread uses, and other exchanges may share the connection.
            case NEGOTIATE -> "https".equalsIgnoreCase(request.uri().getScheme());
            // OkHttp waits in a way in which a virtual thread keeps a thread of the system, until Java 24.
            case PRIOR_KNOWLEDGE -> VirtualThreads.isCurrent();
        };
    }

    /** Returns false if there is no thread. Then the exchange has failed, but its listener has not been told. */
    private boolean beginOnOwnThread(HttpRequest request, SerialExchange exchange, ExchangeThread thread) {
        try {
            threads.execute(() -> thread.run(exchange));
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            exchange.fail(new Failures(request.uri()).withoutThread(noThread));
            return false;
        }
        begin(request, exchange, thread);
        return true;
    }

    private void begin(HttpRequest request, SerialExchange exchange, ExchangeThread thread) {
        Failures failures = new Failures(request.uri());
        ExchangeProgress progress = new ExchangeProgress(config.connectTimeout(), timer);
        try {
            Request wanted = NativeRequest.of(request, urls, progress, threads);
            RouteClient route = routes.use(request, exchange);
            OkHttpExchange sending = new OkHttpExchange(
                    exchange, thread, route.client().newCall(wanted), progress, failures, route.permits());
            exchange.attach(sending);
            sending.begin();
        } catch (RuntimeException | Error refused) {
            exchange.fail(failures.unsendable(refused));
        }
    }

    @Override
    public void close() {
        open.close();
        threads.shutdown();
        timer.shutdownNow();
        sockets.close();
        routes.close();
    }
}
