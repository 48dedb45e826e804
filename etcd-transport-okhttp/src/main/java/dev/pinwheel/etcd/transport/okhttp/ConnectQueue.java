package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * Makes exchanges wait while another exchange is connecting, so that they can share its HTTP/2 connection. OkHttp would
 * otherwise open a connection for each of them. Used only for HTTP/2 with prior knowledge, with one instance per origin
 * and route. Thread-safe.
 */
final class ConnectQueue extends EventListener {
    private record Connecting(Call call, CompletableFuture<Boolean> end) {}

    private final AtomicReference<@Nullable Connecting> connecting = new AtomicReference<>();

    /**
     * Blocks while another call is connecting. OkHttp fires this event after its first pool lookup misses, and checks
     * the pool again afterwards.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // Calls are compared by identity.
    public void proxySelectStart(Call call, HttpUrl url) {
        Connecting other = connecting.compareAndExchange(null, new Connecting(call, new CompletableFuture<>()));
        try {
            if (other != null && other.call() != call) {
                ExchangeProgress.of(call).endOrCancellation(other.end()).await();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // OkHttp then fails to connect.
        }
    }

    @Override
    public void connectionAcquired(Call call, Connection connection) {
        end(call);
    }

    @Override
    public void callFailed(Call call, IOException failure) {
        end(call);
    }

    /** OkHttp also fires this event, rather than {@code callFailed}, if the call throws an unchecked exception. */
    @Override
    public void callEnd(Call call) {
        end(call);
    }

    @SuppressWarnings("ReferenceEquality") // Calls are compared by identity.
    private void end(Call call) {
        Connecting current = connecting.get();
        if (current != null && current.call() == call) {
            connecting.set(null);
            current.end().complete(true);
        }
    }
}
