package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** A transport that drops transaction responses on demand, as if the connection had broken. */
public final class LossyTransport extends InterceptingTransport {
    private static final int ONE_IN = 3;

    private final AtomicReference<Runnable> next = new AtomicReference<>();
    private final AtomicInteger transactions = new AtomicInteger();
    private volatile boolean hasBrokenProxy;
    private volatile Consumer<HttpRequest> beforeTransaction = _ -> {};

    public LossyTransport(String name) {
        super(name);
    }

    /** Runs an action before each transaction is sent. It can call {@link #loseResponse} for that transaction. */
    public void beforeTransaction(Consumer<HttpRequest> action) {
        beforeTransaction = action;
    }

    /** Drops the next transaction response, and runs {@code meanwhile} before reporting the failure to the client. */
    public void loseResponse(Runnable meanwhile) {
        next.set(meanwhile);
    }

    /**
     * While enabled, replaces every third transaction response with a gRPC error. This simulates a proxy that loses its
     * upstream connection after etcd has received the transaction.
     */
    public void breakProxy(boolean isBroken) {
        hasBrokenProxy = isBroken;
    }

    @Override
    protected void intercept(
            Transport real, HttpRequest request, ResponseListener listener, Consumer<ResponseListener> proceed) {
        proceed.accept(listenerFor(request, listener));
    }

    private ResponseListener listenerFor(HttpRequest request, ResponseListener listener) {
        if (!request.uri().getPath().endsWith("KV/Txn")) {
            return listener;
        }
        beforeTransaction.accept(request);
        Runnable meanwhile = next.getAndSet(null);
        if (meanwhile != null) {
            return replacingResponse(listener, () -> reportLoss(listener, meanwhile));
        }
        boolean isReplaced = hasBrokenProxy && transactions.incrementAndGet() % ONE_IN == 0;
        return isReplaced ? replacingResponse(listener, () -> answerAsProxy(listener)) : listener;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Any failure is passed to the listener.
    private static void reportLoss(ResponseListener listener, Runnable meanwhile) {
        CompletableFuture.runAsync(meanwhile)
                .whenComplete((_, failure) -> listener.onFailure(new TransportException(
                        TransportException.Kind.CONNECTION_LOST, false, "lost by the test", failure)));
    }

    private static void answerAsProxy(ResponseListener listener) {
        listener.onHeaders(new ResponseHead(200, "HTTP/2", Headers.of("Content-Type", "application/grpc")));
        listener.onTrailers(Headers.of("grpc-status", "13", "grpc-message", "stream terminated by RST_STREAM"));
        listener.onComplete();
    }

    private static ResponseListener replacingResponse(ResponseListener listener, Runnable replacement) {
        return new DiscardingListener(listener::onStart, replacement, listener::onFailure);
    }
}
