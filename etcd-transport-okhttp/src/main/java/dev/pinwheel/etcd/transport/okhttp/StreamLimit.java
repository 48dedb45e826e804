package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Call;

/**
 * Keeps the streams of one HTTP/2 connection within the server's limit. OkHttp assumes that a new connection has no
 * limit, and the server would refuse the surplus streams after they were sent, which leaves writes in doubt.
 * Thread-safe.
 */
final class StreamLimit {
    private static final int CANCEL_CHECK_MILLIS = 100;

    private final CountDownLatch known = new CountDownLatch(1);
    private final AtomicInteger streams = new AtomicInteger();
    private volatile int limit = 1; // The first stream does not wait for the server's settings.

    /** Sets the limit, which is at least 1. */
    void set(int announced) {
        limit = Math.max(1, announced);
        known.countDown();
    }

    /** Takes a stream, and waits for the server's settings if necessary. Returns false if the connection is full. */
    boolean acquire(Call call) throws IOException {
        if (tryAcquire()) {
            return true;
        }
        try {
            while (!known.await(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                if (call.isCanceled()) {
                    throw new IOException("cancelled before the server had sent its settings");
                }
                if (tryAcquire()) {
                    return true;
                }
            }
            if (tryAcquire()) {
                return true;
            }
            Thread.sleep(1); // OkHttp learns the limit on another thread, and offers this connection until then.
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the connection was ready");
        }
    }

    private boolean tryAcquire() {
        for (int open = streams.get(); open < limit; open = streams.get()) {
            if (streams.compareAndSet(open, open + 1)) {
                return true;
            }
        }
        return false;
    }

    void release() {
        streams.decrementAndGet();
    }
}
