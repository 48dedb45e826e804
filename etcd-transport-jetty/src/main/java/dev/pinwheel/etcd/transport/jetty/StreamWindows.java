package dev.pinwheel.etcd.transport.jetty;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.eclipse.jetty.http2.BufferingFlowControlStrategy;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;

/**
 * Jetty's flow control of one connection, without a race between a new stream and the server's settings.
 *
 * <p>Jetty lists a stream before it gives it a window. If the server changes the initial window in between, the stream
 * gets both the difference and the new window. It then sends too much, or waits forever. So this class applies the
 * difference only to streams that have their window already. Thread-safe.
 */
final class StreamWindows extends BufferingFlowControlStrategy {
    private static final float JETTYS_BUFFER_RATIO = 0.5f;

    private final Set<Stream> withWindow = new HashSet<>(); // Guarded by this, like the next.
    private final List<Runnable> updates = new ArrayList<>();

    StreamWindows() {
        super(JETTYS_BUFFER_RATIO);
    }

    @Override
    public synchronized void onStreamCreated(Stream stream) {
        super.onStreamCreated(stream);
        withWindow.add(stream);
    }

    @Override
    public synchronized void onStreamDestroyed(Stream stream) {
        withWindow.remove(stream);
        super.onStreamDestroyed(stream);
    }

    @Override
    public void updateInitialStreamWindow(Session session, int window, boolean isLocal) {
        List<Runnable> due;
        synchronized (this) {
            super.updateInitialStreamWindow(session, window, isLocal);
            due = List.copyOf(updates);
            updates.clear();
        }
        due.forEach(Runnable::run); // Without the lock, because an update may write frames.
    }

    /** Called only within {@link #updateInitialStreamWindow}, for each listed stream. */
    @Override
    protected synchronized void updateWindow(Session session, Stream stream, WindowUpdateFrame difference) {
        if (withWindow.contains(stream)) {
            updates.add(() -> super.updateWindow(session, stream, difference));
        }
    }
}
