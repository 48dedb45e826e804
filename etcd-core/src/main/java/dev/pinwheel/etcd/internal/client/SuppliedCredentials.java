package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.engine.CredentialsSource;
import dev.pinwheel.etcd.internal.protocol.Secret;
import dev.pinwheel.etcd.internal.runtime.ClientClosed;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Durations;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.SeparateThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Asks the application's supplier for credentials or a token, each time on a new thread (K4.6). Thread-safe. */
final class SuppliedCredentials implements CredentialsSource {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Caps concurrent supplier calls, so that a supplier that hangs and ignores interrupts cannot exhaust the process's
     * threads.
     */
    private static final int MAX_THREADS = 8;

    private final Supplier<Secret> supplier;
    private final ThreadFactory threads;
    private final Semaphore permits = new Semaphore(MAX_THREADS);

    SuppliedCredentials(Supplier<Secret> supplier, ClientRuntime runtime) {
        this.supplier = supplier;
        this.threads = runtime.threads("etcd-credentials");
    }

    @Override
    public CompletableFuture<Secret> ask(Pauses pauses) {
        if (pauses.isClosed()) {
            return CompletableFuture.failedFuture(ClientClosed.exception());
        }
        CompletableFuture<Secret> result = SeparateThread.run(threads, this::supply);
        String late = "the supplier did not return within " + Durations.text(TIMEOUT);
        pauses.after(TIMEOUT, () -> result.completeExceptionally(new TimeoutException(late)))
                .cancelWhenDone(result);
        return result;
    }

    private Secret supply() {
        if (!permits.tryAcquire()) {
            throw new IllegalStateException(MAX_THREADS + " earlier calls to the supplier are still running");
        }
        try {
            return supplier.get();
        } finally {
            permits.release();
        }
    }
}
