package dev.pinwheel.etcd.benchmarks.driver;

import java.io.BufferedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A thread-safe log that is flushed every 50 ms. Each call or event produces one line: {@code L <op> <start, epoch µs>
 * <latency µs> <outcome> <value or ->}.
 */
final class LogLines implements AutoCloseable {
    private static final int FLUSH_MILLIS = 50;

    private final PrintStream lines;
    private final ScheduledExecutorService flusher = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("fault-log").daemon().factory());

    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels the task.
    LogLines(PrintStream out) {
        lines = new PrintStream(new BufferedOutputStream(out, 1 << 16), false, StandardCharsets.UTF_8);
        flusher.scheduleAtFixedRate(lines::flush, FLUSH_MILLIS, FLUSH_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Starts timing an operation. Call {@link Entry#end} to log the result. */
    Entry begin(String op) {
        return new Entry(op, Instant.now(), System.nanoTime());
    }

    @Override
    public void close() {
        flusher.shutdownNow();
        lines.flush();
    }

    final class Entry {
        private final String op;
        private final Instant start;
        private final long startNanos;

        private Entry(String op, Instant start, long startNanos) {
            this.op = op;
            this.start = start;
            this.startNanos = startNanos;
        }

        /**
         * Writes the log line.
         *
         * @param outcome "ok", "start", or an error category
         * @param value the value that was read or written, or an empty string if there is none
         * @return the latency in nanoseconds
         */
        long end(String outcome, String value) {
            long nanos = System.nanoTime() - startNanos;
            lines.print("L " + op + ' ' + ChronoUnit.MICROS.between(Instant.EPOCH, start) + ' ' + nanos / 1_000 + ' '
                    + outcome + ' ' + (value.isEmpty() ? "-" : value) + '\n');
            return nanos;
        }
    }
}
