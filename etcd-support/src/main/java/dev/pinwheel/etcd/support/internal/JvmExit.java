package dev.pinwheel.etcd.support.internal;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Detects a job that has called {@link System#exit}. That call waits for the shutdown hooks and never returns, so a
 * hook that waited for the job would deadlock. Not for use by applications.
 */
public final class JvmExit {
    /** How often to check a job that is slow to stop. Taking a stack trace can pause the JVM briefly. */
    public static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private JvmExit() {}

    /** Returns whether the thread is inside {@code System.exit}. Only its stack trace reveals that. */
    public static boolean isCalledBy(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Runtime")
                        && frame.getMethodName().equals("exit"));
    }
}
