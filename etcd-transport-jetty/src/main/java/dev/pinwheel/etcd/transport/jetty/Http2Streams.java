package dev.pinwheel.etcd.transport.jetty;

import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.HTTP2Session;
import org.eclipse.jetty.http2.HTTP2Stream;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.frames.Frame;
import org.eclipse.jetty.http2.frames.GoAwayFrame;
import org.eclipse.jetty.http2.frames.HeadersFrame;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;
import org.eclipse.jetty.util.Callback;

/**
 * Follows the streams of one HTTP/2 connection, of which Jetty's client shows nothing. Thread-safe.
 *
 * <p>A proxy such as HAProxy stops reading the connection while it cannot forward an upload. If that is because a large
 * response waits for its window, the update of the window never arrives. So while there is an upload, each response
 * with unlimited demand gets a window that needs no update. At other times that would cost each call another write.
 */
final class Http2Streams implements HTTP2Session.FrameListener {
    private static final int WIDEST = 1 << 30;

    private final HTTP2Session session;
    private final int widerBy;
    private final Set<Http2Stream> narrow = ConcurrentHashMap.newKeySet();
    private final AtomicInteger uploads = new AtomicInteger();
    private volatile OptionalInt lastStream = OptionalInt.empty();

    private Http2Streams(HTTP2Session session, int bodyLimit) {
        this.widerBy = Math.min(bodyLimit, WIDEST);
        this.session = session;
    }

    static Http2Streams following(HTTP2Session session, int bodyLimit) {
        Http2Streams streams = new Http2Streams(session, bodyLimit);
        session.addEventListener(streams);
        return streams;
    }

    /** Returns the last id of the server's GOAWAY, if it has sent one. */
    OptionalInt lastStream() {
        return lastStream;
    }

    /** Called before a request is sent. Returns whether its window is widened as soon as its headers are written. */
    boolean begin(Http2Stream stream, boolean takesAll, boolean isUpload) {
        if (takesAll) {
            narrow.add(stream);
        }
        if (isUpload && uploads.getAndIncrement() == 0) {
            narrow.forEach(this::widen);
        }
        return takesAll && uploads.get() > 0;
    }

    /** Called once after {@link #begin}, when the exchange has ended. */
    void end(Http2Stream stream, boolean isUpload) {
        narrow.remove(stream);
        if (isUpload) {
            uploads.decrementAndGet();
        }
    }

    private void widen(Http2Stream stream) {
        int id = stream.id();
        HTTP2Stream open = id != 0 && narrow.remove(stream) ? session.getStream(id) : null;
        if (open != null) {
            open.updateRecvWindow(widerBy);
            session.frames(open, List.of(new WindowUpdateFrame(id, widerBy)), Callback.NOOP);
        }
    }

    @Override
    public void onIncomingFrame(Session from, Frame frame) {
        if (frame instanceof GoAwayFrame goAway) {
            lastStream = OptionalInt.of(goAway.getLastStreamId());
        }
    }

    /** Jetty calls this before it writes the frame. */
    @Override
    public void onOutgoingFrame(Session to, Frame frame) {
        if (frame instanceof HeadersFrame headers
                && headers.getMetaData() instanceof MetaData.Request request
                && request.getTrailersSupplier() instanceof Http2Stream stream) {
            int id = headers.getStreamId();
            if (!stream.open(id) && id <= lastStream.orElse(id)) {
                session.getEndPoint().close(); // The connection has failed, and the request was reported as unsent.
            } else if (uploads.get() > 0) {
                widen(stream);
            }
        }
    }
}
