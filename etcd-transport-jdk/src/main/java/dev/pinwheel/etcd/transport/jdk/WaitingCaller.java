package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.support.ExchangeThread;
import dev.pinwheel.etcd.spi.support.VirtualThreads;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A caller that waits for its response, and reads the connection meanwhile if no other thread does. */
final class WaitingCaller implements ExchangeThread.Waiting {
    /** The caller's thread, if it can read: while a virtual thread waits for a socket, an interrupt closes it. */
    final @Nullable Thread reader = VirtualThreads.isCurrent() ? null : Thread.currentThread();

    private @Nullable Stream stream;
    private volatile @Nullable Connection reading;
    private volatile boolean isWoken;

    void waitFor(Stream sent) {
        stream = sent;
    }

    @Override
    public void await() {
        Connection connection = stream == null ? null : stream.connection();
        if (connection == null || reader == null || !mayRead(connection)) {
            if (!isWoken) { // A thread that saw this one reading has woken the selector instead.
                LockSupport.park(this);
            }
            isWoken = false;
            return;
        }
        reading = connection;
        if (!isWoken) { // Looks after the line above, so that no wake-up is lost.
            connection.read(0);
        }
        isWoken = false;
    }

    private boolean mayRead(Connection connection) {
        if (connection.isEnded()) { // The response is complete, and waits for demand.
            stopReading();
            return false;
        }
        if (reading == null) {
            return connection.readPermit.tryAcquire();
        }
        if (connection.readPermit.needsOwnThread()) {
            stopReading();
            return false;
        }
        return true;
    }

    @Override
    public void wake(Thread thread) {
        isWoken = true;
        Connection blocking = reading;
        if (blocking == null) {
            LockSupport.unpark(thread);
        } else {
            blocking.wakeUp();
        }
    }

    /** Lets another thread read. Call this after the end of the exchange. */
    void leave() {
        if (reading != null) {
            stopReading();
        } else if (stream != null && stream.connection() != null) {
            stream.connection().readPermit.wakeNext();
        }
    }

    private void stopReading() {
        Connection connection = reading;
        reading = null;
        if (connection != null) {
            connection.readPermit.release();
        }
    }
}
