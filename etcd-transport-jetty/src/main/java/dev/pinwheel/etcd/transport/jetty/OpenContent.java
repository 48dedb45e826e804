package dev.pinwheel.etcd.transport.jetty;

import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.client.AsyncRequestContent;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/**
 * An open request body that keeps its parts if the request gets no stream, so that a copy can send them. Thread-safe.
 */
final class OpenContent extends AsyncRequestContent {
    private final AtomicBoolean isLate = new AtomicBoolean();

    OpenContent() {
        super((String) null);
    }

    /** Lets Jetty open the stream before it takes the first part. */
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
