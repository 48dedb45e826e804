package dev.pinwheel.etcd.internal.client;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.internal.engine.CredentialsSource;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Asks the application's supplier for credentials, each time on a new thread (K4.6). Thread-safe. */
final class SuppliedCredentials implements CredentialsSource {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A supplier that hangs and ignores interrupts must not use up the threads of the process. */
    private static final int MAX_THREADS = 8;

    private final Supplier<Credentials> supplier;
    private final ThreadFactory threads;
    private final Semaphore permits = new Semaphore(MAX_THREADS);

    SuppliedCredentials(Supplier<Credentials> supplier, ClientRuntime runtime) {
        this.supplier = supplier;
        this.threads = runtime.threads("etcd-credentials");
    }

    @Override
    public CompletableFuture<Credentials> ask(Pauses pauses) {
        CompletableFuture<Credentials> result = new CompletableFuture<>();
        Thread thread = threads.newThread(() -> Futures.guard(() -> supply(result), result::completeExceptionally));
        Timer.Task limit = pauses.after(TIMEOUT, () -> {
            String message = "the supplier has not returned within " + TIMEOUT.toSeconds() + " s";
            if (result.completeExceptionally(new TimeoutException(message))) {
                thread.interrupt();
            }
        });
        Futures.whenDone(result, (credentials, failure) -> limit.cancel());
        Futures.guard(thread::start, result::completeExceptionally);
        return result;
    }

    private void supply(CompletableFuture<Credentials> result) {
        if (result.isDone()) {
            return; // The client is closed.
        }
        if (!permits.tryAcquire()) {
            throw new IllegalStateException(MAX_THREADS + " earlier calls of the supplier have not returned");
        }
        Credentials credentials;
        try {
            credentials = supplier.get();
        } finally {
            permits.release();
            Thread.interrupted(); // This thread goes on with the calls that wait.
        }
        result.complete(requireNonNull(credentials, "the supplier has returned null"));
    }
}
