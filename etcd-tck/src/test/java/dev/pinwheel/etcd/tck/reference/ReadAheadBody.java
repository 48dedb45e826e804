package dev.pinwheel.etcd.tck.reference;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Buffers the whole body regardless of demand. This is a deliberate flaw that violates back pressure (T3.8). */
final class ReadAheadBody implements Body {
    private final Body body;
    private final BlockingQueue<CompletableFuture<Optional<ByteBuffer>>> ahead = new LinkedBlockingQueue<>();

    ReadAheadBody(Body body, ThreadFactory threads) {
        this.body = body;
        threads.newThread(this::readOn).start();
    }

    private void readOn() {
        try {
            ByteBuffer chunk;
            do {
                chunk = body.next();
                ahead.add(CompletableFuture.completedFuture(Optional.ofNullable(chunk)));
            } while (chunk != null);
        } catch (IOException broken) {
            ahead.add(CompletableFuture.failedFuture(broken));
        }
    }

    @Override
    public @Nullable ByteBuffer next() throws IOException {
        try {
            return ahead.take().join().orElse(null);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        } catch (CompletionException broken) {
            throw new IOException(broken.getCause());
        }
    }

    @Override
    public boolean leavesConnectionOpen() {
        return body.leavesConnectionOpen();
    }
}
