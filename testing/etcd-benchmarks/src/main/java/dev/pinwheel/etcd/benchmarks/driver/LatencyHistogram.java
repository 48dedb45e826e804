package dev.pinwheel.etcd.benchmarks.driver;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A thread-safe latency histogram. It has 64 buckets per power of two, so results are accurate to within 1.6%.
 * Recording a value takes two atomic operations and doesn't allocate.
 */
final class LatencyHistogram {
    private static final int SUB_BUCKET_BITS = 6;
    private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;
    private static final long MAX = (1L << 42) - 1; // 73 minutes, in nanoseconds.

    private final AtomicLongArray counts = new AtomicLongArray(bucketOf(MAX) + 1);
    private final AtomicLong max = new AtomicLong();

    void record(long nanos) {
        long within = Math.clamp(nanos, 0, MAX);
        counts.getAndIncrement(bucketOf(within));
        if (within > max.get()) {
            max.accumulateAndGet(within, Math::max);
        }
    }

    void add(LatencyHistogram other) {
        for (int i = 0; i < counts.length(); i++) {
            counts.getAndAdd(i, other.counts.get(i));
        }
        max.accumulateAndGet(other.max.get(), Math::max);
    }

    long count() {
        long sum = 0;
        for (int i = 0; i < counts.length(); i++) {
            sum += counts.get(i);
        }
        return sum;
    }

    /** Returns the exact maximum latency, or 0 if the histogram is empty. */
    long maxNanos() {
        return max.get();
    }

    /**
     * Returns the latency at the given quantile, or 0 if the histogram is empty.
     *
     * @param fraction the quantile, greater than 0 and at most 1, such as 0.5 for the median
     */
    long nanosAt(double fraction) {
        long wanted = (long) Math.ceil(count() * fraction);
        long seen = 0;
        for (int i = 0; i < counts.length(); i++) {
            seen += counts.get(i);
            if (seen >= wanted && seen > 0) {
                return Math.min((lowest(i) + lowest(i + 1)) / 2, max.get());
            }
        }
        return 0;
    }

    private static int bucketOf(long nanos) {
        if (nanos < SUB_BUCKETS) {
            return (int) nanos;
        }
        int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos) - SUB_BUCKET_BITS;
        return (shift << SUB_BUCKET_BITS) + (int) (nanos >>> shift);
    }

    /** Returns a bucket's lower bound. */
    private static long lowest(int bucket) {
        if (bucket < 2 * SUB_BUCKETS) {
            return bucket;
        }
        int shift = (bucket >> SUB_BUCKET_BITS) - 1;
        return (long) (bucket - (shift << SUB_BUCKET_BITS)) << shift;
    }
}
