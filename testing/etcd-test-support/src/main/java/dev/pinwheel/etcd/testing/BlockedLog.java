package dev.pinwheel.etcd.testing;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Blocks every thread that writes one of the clients' log lines, until this handler is closed. */
public final class BlockedLog extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("dev.pinwheel.etcd");
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean isBlocking;

    public BlockedLog() {
        logger.addHandler(this);
    }

    public void awaitBlocked() {
        await().until(() -> isBlocking);
    }

    @Override
    public void publish(LogRecord line) {
        isBlocking = true;
        closed.join();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
        closed.complete(null);
    }
}
