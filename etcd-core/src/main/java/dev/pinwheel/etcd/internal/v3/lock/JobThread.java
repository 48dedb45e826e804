package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.v3.hold.HeldLock;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs the application's work on a thread of its own, so that it can be interrupted when the lock is lost. */
final class JobThread {
    private JobThread() {}

    /**
     * Runs a job and waits until it has ended. An interrupt of the waiting thread is passed on to the job, and its flag
     * stays set.
     */
    static <T> T run(ClientRuntime runtime, HeldLock lock, Callable<T> job) throws InterruptedException {
        FutureTask<T> task = new FutureTask<>(job);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread thread = runtime.threads("etcd-job").newThread(() -> {
            task.run();
            ended.complete(true);
        });
        thread.start();
        Futures.onSuccess(lock.hold().notice(), done -> thread.interrupt());
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    runtime.await(ended, ClientRuntime.FOR_EVER);
                    return task.get();
                } catch (InterruptedException interrupted) {
                    isInterrupted = true;
                    thread.interrupt();
                }
            }
        } catch (ExecutionException failed) {
            throw unchecked(failed);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static RuntimeException unchecked(ExecutionException failed) throws InterruptedException {
        Throwable thrown = failed.getCause();
        if (thrown instanceof RuntimeException known) {
            return known;
        } else if (thrown instanceof Error error) {
            throw error;
        } else if (thrown instanceof InterruptedException interrupted) {
            throw interrupted;
        }
        return new IllegalStateException("the job has thrown a checked exception", thrown);
    }
}
