package dev.pinwheel.etcd.internal.v3.lease;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Captures the stack trace of each lease grant, for leak reports. A stack trace uses more memory than the lease itself,
 * so consecutive grants from the same place share one. Thread-safe.
 */
final class GrantTraces {
    private record Trace(List<StackTraceElement> frames, Throwable grantedHere) {}

    private volatile @Nullable Trace last;

    /** Returns the stack trace of the calling thread. */
    Throwable here() {
        // Take the frames from a temporary throwable, because getStackTrace() caches them, which costs memory.
        List<StackTraceElement> frames = List.of(new Throwable().getStackTrace());
        Trace trace = last;
        if (trace == null || !trace.frames().equals(frames)) {
            trace = new Trace(frames, new Throwable("granted here"));
            last = trace;
        }
        return trace.grantedHere();
    }
}
