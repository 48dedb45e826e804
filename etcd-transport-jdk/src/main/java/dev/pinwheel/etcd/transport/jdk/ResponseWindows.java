package dev.pinwheel.etcd.transport.jdk;

import java.util.Collection;

/**
 * Decides how much the server may send on each stream of a connection. Not thread-safe.
 *
 * <p>A listener that takes its whole response gets a window for all of it from the start. A later WINDOW_UPDATE could
 * wait behind a large request. HAProxy does not read on while it cannot forward that request, and cannot forward it
 * while the response waits for the window.
 *
 * <p>Memory stays bounded: a stream never holds more than its window, and a large window does not grow before the
 * listener has taken more than the body limit. So a call holds at most the body limit and {@link #SMALL}, in stream and
 * listener together. Listeners that may pause, such as watches, get the small window.
 *
 * <p>Windows are large by default, so that calls need no frame for that. The first small window changes the default.
 */
final class ResponseWindows {
    static final int SMALL = 1024 * 1024;

    /** The window of all streams together. It grows as data arrives, so that only the windows of the streams count. */
    static final int CONNECTION = 1 << 30;

    private final int large;
    private int initial;

    ResponseWindows(int bodyLimit) {
        large = (int) Math.min((long) bodyLimit + SMALL, CONNECTION);
        initial = large;
    }

    /** Returns the window of a stream for which the client says nothing else. */
    int initial() {
        return initial;
    }

    /** Returns the window of a new stream, and adds the frames that must precede its headers. */
    int beforeHeaders(Stream stream, Collection<Stream> open, FrameBuffer out) {
        if (stream.takesWholeResponse) {
            return large;
        }
        if (initial != SMALL) {
            initial = SMALL;
            int settings = out.begin(Frames.SETTINGS, 0, 0);
            out.setting(Frames.INITIAL_WINDOW_SIZE, SMALL);
            out.end(settings);
            open.forEach(other -> afterHeaders(other, out)); // The setting shrinks their windows, too.
        }
        return SMALL;
    }

    /** Adds the frame that must follow the headers of a stream, if any. */
    void afterHeaders(Stream stream, FrameBuffer out) {
        if (stream.takesWholeResponse && initial != large) {
            out.frame(Frames.WINDOW_UPDATE, stream.body.stream, large - initial);
        }
    }
}
