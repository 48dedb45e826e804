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
 * Keeps the streams of one HTTP/2 connection within the server's limit. OkHttp assumes that a new connection has no
 * limit, and forgets a cancelled stream before it has written the reset. The server would refuse the surplus streams
 * after they were sent, which leaves writes in doubt.
 *
 * <p>No stream begins before the server's settings have come. So a request stays unsent if a balancer without members
 * accepts the connection and closes it. Thread-safe.
 */
final class StreamLimit {
    /** If the server sends anything but settings, OkHttp closes the socket without another read or any event. */
    private static final int CLOSE_CHECK_MILLIS = 100;

    /** How long a cancelled stream still counts. OkHttp writes its reset on another thread, without any event. */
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

    /** Lets the exchanges fail that wait for the server's settings. */
    void end(IOException cause) {
        end = cause;
        known.complete(true);
    }

    /** Takes a stream. Waits for the server's settings, and for resets. Returns false if the connection is full. */
    boolean acquire(Call call, Socket socket) throws IOException {
        try {
            if (limit == 0) {
                awaitSettings(call, socket);
            }
            while (!tryAcquire(call)) {
                Thread.sleep(1); // OkHttp learns the limit on another thread, and offers this connection until then.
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
            throw new IOException("cancelled before the server had sent its settings");
        }
        if (limit == 0) {
            IOException cause = end;
            throw cause == null ? new IOException("the server has not begun with the settings of HTTP/2") : cause;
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

    /** Allows no more streams if there are some, and all are cancelled. Returns whether that is so. */
    synchronized boolean giveUpIfAbandoned() {
        isGivenUp |= !streams.isEmpty() && streams.stream().allMatch(Call::isCanceled);
        return isGivenUp;
    }
}
