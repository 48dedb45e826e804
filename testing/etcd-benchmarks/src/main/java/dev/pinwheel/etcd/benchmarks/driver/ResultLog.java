package dev.pinwheel.etcd.benchmarks.driver;

import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A thread-safe log that prints each result immediately, as {@code WHAT START END OUTCOME KEY VALUE MESSAGE}. Times are
 * in microseconds since the epoch, and {@code -} marks an empty field.
 *
 * @param out a stream that flushes after each line
 */
record ResultLog(PrintStream out) {
    private static final String NOTHING = "-";
    private static final int MAX_MESSAGE = 160;

    /** Starts timing an operation. Call {@link Entry#end} to log the result. */
    Entry begin(String what) {
        return new Entry(what, now());
    }

    /** Logs an instantaneous event. */
    void event(String what, String outcome, String key, String value) {
        begin(what).end(outcome, key, value);
    }

    private static long now() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    final class Entry {
        private final String what;
        private final long start;

        private Entry(String what, long start) {
            this.what = what;
            this.start = start;
        }

        void end(String outcome, String key, String value) {
            print(outcome, key, value, NOTHING);
        }

        void fail(String outcome, String key, String value, Throwable failure) {
            String message = failure.getClass().getSimpleName() + ": " + failure.getMessage();
            print(outcome, key, value, message.replaceAll("\\s+", "_"));
        }

        /** Prints a failure that has no key and no value. */
        void fail(Throwable failure) {
            fail("error", NOTHING, NOTHING, failure);
        }

        private void print(String outcome, String key, String value, String message) {
            String shortened = message.substring(0, Math.min(message.length(), MAX_MESSAGE));
            out.println(what + ' ' + start + ' ' + now() + ' ' + outcome + ' ' + key + ' ' + value + ' ' + shortened);
        }
    }
}
