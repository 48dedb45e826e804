package dev.pinwheel.etcd.transport.apache;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.core5.http.nio.CapacityChannel;
import org.jspecify.annotations.Nullable;

/**
 * Widens the receive windows of a connection's streams while a large request (an upload) is in flight (T8.9).
 *
 * <p>Proxies such as HAProxy stop reading while they cannot forward an upload. If the upload is stuck behind a response
 * that needs a WINDOW_UPDATE, the proxy never reads that update. Every response with unlimited demand therefore gets a
 * window that fits the whole body, before the upload's data is sent. Windows are not widened at other times, because
 * that costs each call a frame, and lets a large response delay other calls on a slow link.
 *
 * <p>Used only by the connection's I/O thread, except for {@link #newWindow} and {@link Window#close}.
 */
final class ResponseWindows {
    private static final int MIN_UPLOAD = 16 * 1024; // A smaller body fits in one frame, which any proxy can buffer.
    private static final int MAX_INCREASE = 1 << 30; // Keeps the window, including its initial size, below 2^31.

    private final Http2Session session;
    private final Http2Frames frames;
    private final Http2FrameFactory frameFactory;
    private final int increase;
    private final Set<Window> narrow = ConcurrentHashMap.newKeySet();
    private final Set<Window> uploads = ConcurrentHashMap.newKeySet();

    ResponseWindows(Http2Session session, Http2Frames frames, Http2FrameFactory frameFactory, int bodyLimit) {
        this.session = session;
        this.frames = frames;
        this.frameFactory = frameFactory;
        this.increase = Math.min(bodyLimit, MAX_INCREASE);
    }

    Window newWindow() {
        return new Window();
    }

    /**
     * One stream's receive window.
     *
     * <p>HttpCore provides the channel for updating a window only once half of the window is used. To widen it earlier,
     * this class sends the WINDOW_UPDATE itself, and corrects HttpCore's count when the channel arrives. Otherwise that
     * count would become negative whenever the listener falls behind, and HttpCore's next update would overflow.
     */
    final class Window {
        private int stream;
        private @Nullable CapacityChannel channel;
        private boolean isWiderThanCounted;

        /**
         * Called after the request's headers are sent, and before its body.
         *
         * @param requestLength the length of the request body, or -1 for a streaming body
         */
        void onOpened(int id, long requestLength, boolean takesWholeResponse) throws IOException {
            stream = id;
            if (takesWholeResponse) {
                narrow.add(this);
            }
            if (requestLength >= MIN_UPLOAD) {
                uploads.add(this);
            }
            if (!uploads.isEmpty()) {
                for (Window window : List.copyOf(narrow)) {
                    narrow.remove(window);
                    window.widen();
                }
            }
        }

        private void widen() throws IOException {
            if (!frames.isOpen(stream)) {
                return;
            }
            if (channel != null) {
                channel.update(increase);
            } else {
                session.send(frameFactory.createWindowUpdate(stream, increase));
                isWiderThanCounted = true;
            }
        }

        /** Called whenever HttpCore asks for a window update. */
        void onLowWindow(CapacityChannel provided) throws IOException {
            channel = provided;
            if (isWiderThanCounted) {
                isWiderThanCounted = false;
                frameFactory.withoutWindowUpdate(stream, () -> provided.update(increase));
            }
        }

        /** Called when the exchange ends, on any thread and possibly more than once. */
        void close() {
            narrow.remove(this);
            uploads.remove(this);
        }
    }
}
