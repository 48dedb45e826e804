package dev.pinwheel.etcd.transport.jdk;

import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive permit to read a connection. Callers that are waiting for responses pass it among themselves. The
 * connection's own thread takes it if the connection is idle, or if any stream has no caller that can read.
 * Thread-safe.
 */
final class ReadPermit {
    private final Map<Integer, Stream> streams;
    private final AtomicBoolean isTaken = new AtomicBoolean(true); // Initially held by the connection's thread.
    private final AtomicInteger unattended = new AtomicInteger(); // Streams without a caller that can read.

    private volatile @Nullable Thread ownThread;

    /**
     * The newest stream with a caller that can read. That caller is preferred as the next reader, because its response
     * will probably arrive last.
     */
    private volatile @Nullable Stream newest;

    ReadPermit(Map<Integer, Stream> streams) {
        this.streams = streams;
    }

    /** Sets the connection's own thread, which has the permit first. */
    void start(Thread thread) {
        ownThread = thread;
    }

    boolean isOwnThread() {
        return Thread.currentThread() == ownThread;
    }

    void wakeOwnThread() {
        LockSupport.unpark(ownThread);
    }

    void opened(Stream stream) {
        if (stream.reader != null) {
            newest = stream;
            return;
        }
        unattended.incrementAndGet();
        if (!isTaken.get()) {
            wakeOwnThread();
        }
    }

    void ended(Stream stream) {
        if (stream.reader == null) {
            unattended.decrementAndGet();
        } else if (newest == stream) {
            newest = null;
        }
    }

    /** Returns whether callers must leave the connection to its own thread. */
    boolean needsOwnThread() {
        return unattended.get() > 0;
    }

    /** Lets the current thread read if no other does. It must call {@link #release} later. */
    boolean tryAcquire() {
        return !isTaken.get() && isTaken.compareAndSet(false, true);
    }

    void release() {
        isTaken.set(false);
        wakeNext();
    }

    /**
     * Wakes the next reader if the permit is free. Every caller must call this when its exchange ends, because it may
     * itself have been chosen as the next reader.
     */
    void wakeNext() {
        if (isTaken.get() || streams.isEmpty()) {
            return; // The connection's thread takes over an idle connection on its own.
        }
        LockSupport.unpark(next());
    }

    private @Nullable Thread next() {
        Stream last = newest;
        if (!needsOwnThread() && last != null && last.reader != null) {
            return last.reader;
        }
        for (Stream stream : streams.values()) {
            if (needsOwnThread() || stream.reader == null) {
                break;
            }
            return stream.reader;
        }
        return ownThread;
    }
}
