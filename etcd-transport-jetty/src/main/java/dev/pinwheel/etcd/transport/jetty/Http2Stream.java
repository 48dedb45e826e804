package dev.pinwheel.etcd.transport.jetty;

import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 stream of one request. It poses as the supplier of the request's trailers, and supplies none: that is the
 * only object that Jetty passes on from a request to its frames. Thread-safe.
 */
final class Http2Stream implements Supplier<@Nullable HttpFields> {
    private static final int NEVER = -1;

    private final Http2Streams connection;
    private final AtomicInteger id = new AtomicInteger();
    private final AtomicBoolean isUpload = new AtomicBoolean();
    private volatile boolean isEnded;

    Http2Stream(Http2Streams connection) {
        this.connection = connection;
    }

    @Override
    public @Nullable HttpFields get() {
        return null;
    }

    /** Returns the id, or 0 if the headers have not been written. */
    int id() {
        return Math.max(0, id.get());
    }

    /** Notes the id before the headers are written. Returns false if they must not reach the server any more. */
    boolean open(int assigned) {
        return id.compareAndSet(0, assigned);
    }

    /**
     * Called before the request is sent.
     *
     * @param takesAll whether the listener has unlimited demand
     * @param body null if the request has no body, or an open one
     */
    void begin(boolean takesAll, @Nullable KnownBody body) {
        isUpload.set(body != null && body.isLarge());
        if (connection.begin(this, takesAll, isUpload.get()) && body != null) {
            body.followHeadersLater(); // So the server has the window before it can respond.
        }
    }

    /** Called when the exchange has ended, perhaps more than once. */
    void end() {
        isEnded = true;
        connection.end(this, isUpload.getAndSet(false));
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Returns whether the whole response has arrived, even if Jetty has not delivered it yet. */
    boolean isAnswered() {
        return connection.isAnswered(this);
    }

    /** Returns whether a GOAWAY has kept the request from the server. Only after Jetty has failed the stream. */
    boolean isBeyondGoAway() {
        OptionalInt last = connection.lastStream();
        return last.isPresent() && (id.compareAndSet(0, NEVER) || id.get() > last.getAsInt());
    }
}
