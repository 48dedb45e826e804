package dev.pinwheel.etcd.benchmarks.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Calls a v3 client in a loop and measures throughput and latency. Calls that start during the warm-up are excluded.
 */
final class CallLoop {
    static final int KEYS = 1_000;

    /** The operation to measure. The {@code number} argument selects the key. */
    interface Call {
        void make(int caller, int number) throws IOException;

        CompletableFuture<?> start(int number);
    }

    private final Mode mode;
    private final Call call;
    private final Duration time;
    private final Results early = new Results();
    private final Results results = new Results();
    private final Semaphore ended = new Semaphore(0);
    private final long createdAt = System.nanoTime();
    private final long from;
    private final long end;

    /** Creates the loop. The warm-up period starts immediately. */
    CallLoop(Mode mode, Call call, Duration time, Duration warmUp) {
        this.mode = mode;
        this.call = call;
        this.time = time;
        this.from = createdAt + warmUp.toNanos();
        this.end = from + time.toNanos();
    }

    /**
     * Blocks until a line of input arrives, and parses it as a rate in calls per second. Returns 0 for a blank line, or
     * -1 at the end of the input.
     */
    static int awaitTurn(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                return -1;
            }
            line.append((char) next);
        }
        return line.toString().isBlank()
                ? 0
                : Options.atLeast(1, line.toString().strip());
    }

    /**
     * Runs the measurement. If {@code rate} is 0, each caller makes calls back to back (a closed loop). Otherwise,
     * calls start at that fixed rate per second (an open loop).
     */
    Results run(int concurrency, int rate) throws InterruptedException {
        ExecutorService threads = mode.newThreads();
        try {
            int started = rate == 0 ? startCallers(concurrency, threads) : callAtRate(rate, threads);
            if (!ended.tryAcquire(
                    started, end - System.nanoTime() + TimeUnit.MINUTES.toNanos(1), TimeUnit.NANOSECONDS)) {
                throw new IllegalStateException("calls did not end within a minute");
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Prints {@code bench OP CONCURRENCY CALLS_PER_SECOND P50_US P99_US ERRORS CALLS}. CALLS includes the warm-up. */
    void print(String operation, int concurrency, PrintStream out) {
        LatencyHistogram latencies = results.latencies();
        out.printf(
                "bench %s %d %d %d %d %d %d%n",
                operation,
                concurrency,
                latencies.count() * 1_000 / time.toMillis(),
                latencies.nanosAt(0.5) / 1_000,
                latencies.nanosAt(0.99) / 1_000,
                results.failureCount(),
                early.latencies().count() + latencies.count());
    }

    private int startCallers(int concurrency, ExecutorService threads) {
        for (int i = 0; i < concurrency; i++) {
            int caller = i;
            int first = caller * KEYS / concurrency;
            if (mode == Mode.ASYNC) {
                chain(caller, first);
            } else {
                threads.execute(() -> repeat(caller, first));
            }
        }
        return concurrency;
    }

    private void repeat(int caller, int first) {
        int number = first;
        for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
            make(caller, number++, begin);
        }
        ended.release();
    }

    /** Starts each call from the previous call's completion callback. */
    private void chain(int caller, int first) {
        int number = first;
        for (long begin = System.nanoTime(); begin - end < 0; begin = System.nanoTime()) {
            CompletableFuture<?> counted = start(caller, number++, begin);
            // Only attach a callback to a pending future. On a completed future, it would run inline and recurse.
            if (!counted.isDone()) {
                int next = number;
                var _ = counted.thenRun(() -> chain(caller, next));
                return;
            }
        }
        ended.release();
    }

    /**
     * Starts calls at a fixed rate. Latency is measured from each call's scheduled start, so a JVM pause shows up in
     * every call that it delays.
     */
    private int callAtRate(int rate, ExecutorService threads) {
        long interval = TimeUnit.SECONDS.toNanos(1) / rate;
        int started = 0;
        for (long next = createdAt; next - end < 0; next += interval) {
            long due = next;
            int number = started++;
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            if (mode == Mode.ASYNC) {
                var _ = start(number, number, due).thenRun(ended::release);
            } else {
                threads.execute(() -> {
                    make(number, number, due);
                    ended.release();
                });
            }
        }
        return started;
    }

    private void make(int caller, int number, long begin) {
        try {
            call.make(caller, number);
            periodOf(begin).succeeded(caller, System.nanoTime() - begin);
        } catch (IOException | RuntimeException failure) {
            periodOf(begin).failed(failure.getClass().getSimpleName());
        }
    }

    private CompletableFuture<?> start(int caller, int number, long begin) {
        return call.start(number).handle((_, failure) -> {
            if (failure == null) {
                periodOf(begin).succeeded(caller, System.nanoTime() - begin);
            } else {
                periodOf(begin).failed(failure.getClass().getSimpleName());
            }
            return true;
        });
    }

    private Results periodOf(long begin) {
        return begin - from < 0 ? early : results;
    }
}
