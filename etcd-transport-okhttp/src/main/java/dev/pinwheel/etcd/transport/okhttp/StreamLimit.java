package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;

/**
 * Keeps the streams of one HTTP/2 connection within the server's limit. OkHttp assumes that a new connection has no
 * limit, and the server would refuse the surplus streams after they were sent, which leaves writes in doubt.
 * Thread-safe.
 */
final class StreamLimit {
    private static final int CANCEL_CHECK_MILLIS = 100;

    private final CountDownLatch known = new CountDownLatch(1);
    private final Set<Call> streams = new HashSet<>(); // Guarded by this, like the next one.
    private boolean isGivenUp;
    private volatile int limit = 1; // The first stream does not wait for the server's settings.

    /** Sets the limit, which is at least 1. */
    void set(int announced) {
        limit = Math.max(1, announced);
        known.countDown();
    }

    /** Takes a stream, and waits for the server's settings if necessary. Returns false if the connection is full. */
    boolean acquire(Call call) throws IOException {
        if (tryAcquire(call)) {
            return true;
        }
        try {
            while (!known.await(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                if (call.isCanceled()) {
                    throw new IOException("cancelled before the server had sent its settings");
                }
                if (tryAcquire(call)) {
                    return true;
                }
            }
            if (tryAcquire(call)) {
                return true;
            }
            Thread.sleep(1); // OkHttp learns the limit on another thread, and offers this connection until then.
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the connection was ready");
        }
    }

    private synchronized boolean tryAcquire(Call call) {
        return !isGivenUp && streams.size() < limit && streams.add(call);
    }

    synchronized void release(Call call) {
        streams.remove(call);
    }

    /** Allows no more streams if there are some, and all are cancelled. Returns whether that is so. */
    synchronized boolean giveUpIfAbandoned() {
        isGivenUp |= !streams.isEmpty() && streams.stream().allMatch(Call::isCanceled);
        return isGivenUp;
    }
}
