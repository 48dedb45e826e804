package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.support.ExchangeThread;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A caller that waits for its response, and reads the connection meanwhile if no other thread does. */
final class WaitingCaller implements ExchangeThread.Waiting {
    /**
     * The caller's thread, or null if it is virtual. Virtual threads never read the connection, because they would
     * stall all other calls while waiting for a carrier thread.
     */
    final @Nullable Thread reader = Thread.currentThread().isVirtual() ? null : Thread.currentThread();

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
            // Check the flag first: wake() may have woken the selector instead of unparking this thread.
            if (!isWoken) {
                LockSupport.park(this);
            }
            isWoken = false;
            return;
        }
        reading = connection;
        if (!isWoken) { // Check isWoken only after setting reading, so that no wakeup is lost.
            connection.read(0);
        }
        isWoken = false;
    }

    private boolean mayRead(Connection connection) {
        if (connection.isEnded()) { // Nothing is left to read. The buffered response only awaits demand.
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
