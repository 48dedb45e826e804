package dev.pinwheel.etcd.transport.jetty;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http2.BufferingFlowControlStrategy;
import org.eclipse.jetty.http2.HTTP2Stream;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;
import org.jspecify.annotations.Nullable;

/**
 * Jetty's flow control of one connection, without a race between a new stream and the server's settings.
 *
 * <p>Jetty lists a stream before it gives it a window. If the server changes the initial window in between, the stream
 * gets both the difference and the new window. It then sends too much, or waits forever. So this class applies the
 * difference only to streams that have their window already.
 *
 * <p>Lower settings can also make a window negative. Jetty then fails the whole connection at an empty frame, such as
 * the end of an open request. So Jetty's window stops at zero, and this class keeps the deficit. Thread-safe.
 */
final class StreamWindows extends BufferingFlowControlStrategy {
    private static final float JETTYS_BUFFER_RATIO = 0.5f;

    // Guarded by this. Each stream that has its window also has a deficit, which is usually zero.
    private final Map<Stream, Integer> deficits = new HashMap<>();
    private final List<Runnable> updates = new ArrayList<>();

    StreamWindows() {
        super(JETTYS_BUFFER_RATIO);
    }

    @Override
    public synchronized void onStreamCreated(Stream stream) {
        super.onStreamCreated(stream);
        deficits.put(stream, 0);
    }

    @Override
    public synchronized void onStreamDestroyed(Stream stream) {
        deficits.remove(stream);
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

    /** Jetty calls this between the frames that it writes, so nothing else changes the window meanwhile. */
    @Override
    public void onWindowUpdate(Session session, @Nullable Stream stream, WindowUpdateFrame update) {
        super.onWindowUpdate(session, stream, stream instanceof HTTP2Stream open ? withDeficit(open, update) : update);
    }

    private synchronized WindowUpdateFrame withDeficit(HTTP2Stream stream, WindowUpdateFrame update) {
        int shown = stream.getSendWindow();
        int real = shown - deficits.getOrDefault(stream, 0) + update.getWindowDelta();
        deficits.replace(stream, Math.max(0, -real));
        return new WindowUpdateFrame(update.getStreamId(), Math.max(0, real) - shown);
    }

    /** Called only within {@link #updateInitialStreamWindow}, for each listed stream. */
    @Override
    protected synchronized void updateWindow(Session session, Stream stream, WindowUpdateFrame difference) {
        if (deficits.containsKey(stream)) {
            updates.add(() -> super.updateWindow(session, stream, difference));
        }
    }
}
