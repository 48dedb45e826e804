package dev.pinwheel.etcd.benchmarks.driver;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One write on its way to all watches. Safe for use by many threads. */
final class Delivery {
    private static final int TIMEOUT_SECONDS = 30;

    private final String value;
    private final Results results;
    private final CountDownLatch missing;
    private final AtomicLong lastNanos = new AtomicLong();
    private final long begin = System.nanoTime();

    Delivery(String value, int watches, Results results) {
        this.value = value;
        this.results = results;
        this.missing = new CountDownLatch(watches);
    }

    String value() {
        return value;
    }

    /** Counts an event of a watch, unless it belongs to an earlier write. */
    void received(int watch, String received) {
        if (received.equals(value)) {
            long nanos = System.nanoTime() - begin;
            lastNanos.accumulateAndGet(nanos, Math::max);
            results.succeeded(watch, nanos);
            missing.countDown();
        }
    }

    void failed(String errorClass) {
        results.failed(errorClass);
    }

    /** Waits for all watches; false if some did not receive the write in time, which count as failures. */
    boolean await() throws InterruptedException {
        boolean complete = missing.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        for (long i = missing.getCount(); i > 0; i--) {
            results.failed("undelivered");
        }
        return complete;
    }

    long lastNanos() {
        return lastNanos.get();
    }
}
