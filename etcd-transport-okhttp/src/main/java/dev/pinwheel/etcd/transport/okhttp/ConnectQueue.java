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
 * Lets exchanges wait for a connection that another one is making, so that they share it. OkHttp would make a
 * connection for each of them. Only for HTTP/2, and for one origin and route. Thread-safe.
 */
final class ConnectQueue extends EventListener {
    private record Connecting(Call call, CompletableFuture<Boolean> end) {}

    private final AtomicReference<@Nullable Connecting> connecting = new AtomicReference<>();

    /** The last event before OkHttp looks for a pooled connection again. The first time it has found none. */
    @Override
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

    /** Also comes if the call has thrown another exception. */
    @Override
    public void callEnd(Call call) {
        end(call);
    }

    private void end(Call call) {
        Connecting current = connecting.get();
        if (current != null && current.call() == call) {
            connecting.set(null);
            current.end().complete(true);
        }
    }
}
