package dev.pinwheel.etcd.benchmarks.driver;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks the delivery of one write to all watches. Thread-safe. */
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

    /** Records that a watch received this write. Events from earlier writes are ignored. */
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

    /**
     * Waits until every watch has received the write. On timeout, records a failure for each watch that hasn't, and
     * returns false.
     */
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
