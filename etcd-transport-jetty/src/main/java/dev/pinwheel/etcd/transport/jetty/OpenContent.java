package dev.pinwheel.etcd.transport.jetty;

import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.client.AsyncRequestContent;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/**
 * A streaming request body that keeps its chunks if the request fails on the server's stream limit, so that the
 * requeued request can send them. Thread-safe.
 */
final class OpenContent extends AsyncRequestContent {
    private final AtomicBoolean isLate = new AtomicBoolean();

    OpenContent() {
        super((String) null);
    }

    /** Makes the next {@link #read} return null, so that Jetty opens the stream before it consumes a chunk. */
    void followHeadersLater() {
        isLate.set(true);
    }

    @Override
    public Content.@Nullable Chunk read() {
        return isLate.getAndSet(false) ? null : super.read();
    }

    @Override
    public void fail(Throwable failure) {
        if (!Failures.isOverStreamLimit(failure)) {
            super.fail(failure);
        }
    }
}
