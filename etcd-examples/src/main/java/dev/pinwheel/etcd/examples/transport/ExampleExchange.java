package dev.pinwheel.etcd.examples.transport;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One exchange: passes demand and cancellation to java.net.http, and the response to {@link SerialExchange}. */
final class ExampleExchange implements SerialExchange.Stack, HttpResponse.BodySubscriber<Void> {
    private static final Object END = new Object();

    private final HttpClient client;
    private final ExchangeLimiter limiter;
    private final String origin;
    private final java.net.http.HttpRequest request;
    private final SerialExchange exchange;
    private final Runnable start = this::begin;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final Queue<Object> arrived = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean wanted = new AtomicBoolean();
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile boolean sending;
    private volatile @Nullable TransportException aborted;
    private volatile @Nullable CompletableFuture<?> response;
    private volatile Flow.@Nullable Subscription body;

    private ExampleExchange(HttpClient client, ExchangeLimiter limiter, HttpRequest wanted, SerialExchange exchange) {
        this.client = client;
        this.limiter = limiter;
        this.origin = wanted.uri().getScheme() + "://" + wanted.uri().getRawAuthority();
        this.request = NativeRequest.of(wanted, () -> sending = true);
        this.exchange = exchange;
    }

    /** Sends the request for a started exchange. Every failure is reported to the exchange (T2.2). */
    static void send(HttpClient client, ExchangeLimiter limiter, HttpRequest wanted, SerialExchange exchange) {
        try {
            ExampleExchange stack = new ExampleExchange(client, limiter, wanted, exchange);
            exchange.attach(stack);
            limiter.start(stack.origin, stack.start);
        } catch (RuntimeException | Error refused) {
            exchange.fail(new TransportException(Kind.OTHER, true, "cannot send the request: " + refused, refused));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // onError() handles failures.
    private void begin() {
        if (aborted != null) {
            end(() -> exchange.fail(requireNonNull(aborted)));
            return;
        }
        CompletableFuture<HttpResponse<Void>> future = client.sendAsync(request, this::onHead);
        response = future;
        future.whenComplete((_, failure) -> {
            if (failure != null) {
                onError(failure);
            }
        });
        if (aborted != null) {
            cancel(requireNonNull(aborted));
        }
    }

    private HttpResponse.BodySubscriber<Void> onHead(HttpResponse.ResponseInfo info) {
        List<Headers.Field> fields = new ArrayList<>();
        info.headers().map().forEach((name, values) -> {
            if (!name.startsWith(":")) {
                values.forEach(value -> fields.add(new Headers.Field(name, value)));
            }
        });
        String protocol = info.version() == HttpClient.Version.HTTP_2 ? "HTTP/2.0" : "HTTP/1.1";
        exchange.headers(new ResponseHead(info.statusCode(), protocol, new Headers(fields)));
        return this;
    }

    @Override
    public void read() {
        wanted.set(true);
        deliver();
    }

    /**
     * If a read is pending, delivers the next queued chunk or the end of the body. If the queue is empty, requests more
     * data from HttpClient.
     */
    private void deliver() {
        while (wanted.compareAndSet(true, false)) {
            Object first = arrived.poll();
            if (first instanceof ByteBuffer chunk) {
                exchange.data(chunk);
                return;
            }
            if (first != null) {
                end(exchange::complete);
                return;
            }
            wanted.set(true);
            if (arrived.isEmpty()) {
                requestMore();
                return;
            }
        }
    }

    private void requestMore() {
        Flow.Subscription subscription = body;
        if (subscription != null && requested.compareAndSet(false, true)) {
            subscription.request(1);
        }
    }

    @Override
    public void abort(TransportException reason) {
        aborted = reason;
        if (limiter.remove(origin, start)) {
            exchange.fail(new TransportException(reason.kind(), true, String.valueOf(reason.getMessage()), reason));
            return;
        }
        // Cancel on another thread to avoid blocking. Over HTTP/2, HttpClient holds a lock while the listener handles
        // the response headers, and cancelling needs the same lock.
        client.executor().orElseThrow().execute(() -> cancel(reason));
    }

    /**
     * Cancels the request and fails the exchange directly, because HttpClient may signal nothing after a cancellation.
     */
    private void cancel(TransportException reason) {
        Flow.Subscription subscription = body;
        CompletableFuture<?> future = response;
        if (subscription != null) {
            subscription.cancel();
            onError(reason);
        } else if (future != null) {
            future.cancel(true);
            onError(reason);
        }
    }

    /** Returns a completed stage, so that the response future does not wait for the body. */
    @Override
    public CompletionStage<Void> getBody() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        body = subscription;
        if (aborted != null) {
            subscription.cancel();
            onError(requireNonNull(aborted));
        } else {
            deliver();
        }
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        buffers.stream().filter(ByteBuffer::hasRemaining).forEach(arrived::add);
        requested.set(false);
        deliver();
    }

    @Override
    public void onComplete() {
        arrived.add(END);
        deliver();
    }

    @Override
    public void onError(Throwable failure) {
        end(() -> exchange.fail(Failures.classify(failure, sending)));
    }

    private void end(Runnable report) {
        if (ended.compareAndSet(false, true)) {
            limiter.ended(origin);
            report.run();
        }
    }
}
