package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an HTTP/2 connection within the server's MAX_CONCURRENT_STREAMS. OkHttp assumes that a new connection has no
 * limit, and stops counting a cancelled stream before it writes RST_STREAM. The server would reject the excess streams
 * after they were sent, leaving the outcome of writes unknown.
 *
 * <p>No stream starts until the server's SETTINGS frame arrives. If a load balancer with no backends accepts the
 * connection and then closes it, the request is therefore known to be unsent. Thread-safe.
 */
final class StreamLimit {
    /**
     * How often to check for a closed socket while waiting for SETTINGS. If the server sends anything else first,
     * OkHttp closes the socket without reading again or firing an event.
     */
    private static final int CLOSE_CHECK_MILLIS = 100;

    /**
     * How long a cancelled stream still counts toward the limit. OkHttp writes RST_STREAM on another thread, and does
     * not report when it is done.
     */
    private static final long RESET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final CompletableFuture<Boolean> known = new CompletableFuture<>();
    private final Set<Call> streams = new HashSet<>(); // Guarded by this, like the next two.
    private final Queue<Long> cancelledAt = new ArrayDeque<>();
    private boolean isGivenUp;
    private volatile int limit; // 0 until the server's settings have come.
    private volatile @Nullable IOException end;

    /** Sets the limit, which is at least 1. */
    void set(int announced) {
        limit = Math.max(1, announced);
        known.complete(true);
    }

    /** Fails every exchange that is still waiting for the server's SETTINGS frame. */
    void end(IOException cause) {
        end = cause;
        known.complete(true);
    }

    /**
     * Reserves a stream slot, waiting if necessary for the server's SETTINGS frame or for pending resets. Returns false
     * if the connection is full.
     */
    boolean acquire(Call call, Socket socket) throws IOException {
        try {
            if (limit == 0) {
                awaitSettings(call, socket);
            }
            while (!tryAcquire(call)) {
                // Avoid a busy loop: OkHttp keeps offering this connection until another thread has applied the
                // server's limit.
                Thread.sleep(1);
                if (call.isCanceled() || isFullAfterResets()) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the connection was ready");
        }
    }

    private void awaitSettings(Call call, Socket socket) throws IOException, InterruptedException {
        CountDownLatch over = ExchangeProgress.of(call).endOrCancellation(known);
        while (!over.await(CLOSE_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
            if (socket.isClosed()) {
                break;
            }
        }
        if (call.isCanceled()) {
            throw new IOException("cancelled while waiting for the server's HTTP/2 SETTINGS frame");
        }
        if (limit == 0) {
            IOException cause = end;
            throw cause == null ? new IOException("the server did not send its initial HTTP/2 SETTINGS frame") : cause;
        }
    }

    private synchronized boolean tryAcquire(Call call) {
        forgetOldCancellations();
        return !isGivenUp && streams.size() + cancelledAt.size() < limit && streams.add(call);
    }

    private void forgetOldCancellations() {
        while (!cancelledAt.isEmpty() && System.nanoTime() - cancelledAt.element() >= RESET_NANOS) {
            cancelledAt.remove();
        }
    }

    private synchronized boolean isFullAfterResets() {
        return isGivenUp || streams.size() >= limit;
    }

    synchronized void release(Call call) {
        if (streams.remove(call) && call.isCanceled()) {
            cancelledAt.add(System.nanoTime());
        }
    }

    /**
     * Stops accepting streams if there is at least one active call and all of them are cancelled. Returns whether the
     * connection is now abandoned.
     */
    synchronized boolean giveUpIfAbandoned() {
        isGivenUp |= !streams.isEmpty() && streams.stream().allMatch(Call::isCanceled);
        return isGivenUp;
    }
}
