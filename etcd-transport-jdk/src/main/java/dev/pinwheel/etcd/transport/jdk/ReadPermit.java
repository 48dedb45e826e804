package dev.pinwheel.etcd.transport.jdk;

import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The permit to read a connection. Callers that wait for their responses pass it on. The connection's own thread reads
 * if there are other streams, or none. Thread-safe.
 */
final class ReadPermit {
    private final Map<Integer, Stream> streams;
    private final AtomicBoolean isTaken = new AtomicBoolean(true); // By the own thread, which makes the connection.
    private final AtomicInteger unattended = new AtomicInteger(); // Streams without a caller that can read.

    private volatile @Nullable Thread ownThread;

    /** Its response comes last, so that its caller can read longest. */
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

    /** Wakes a thread that should read, if none does. Each caller calls this when it leaves: it may have been woken. */
    void wakeNext() {
        if (isTaken.get() || streams.isEmpty()) {
            return; // The own thread looks after an idle connection.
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
