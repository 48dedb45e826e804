package dev.pinwheel.etcd.embedded.wire.server;

import java.util.function.BooleanSupplier;

/** Lets other threads pause and resume the event loop's thread. Thread-safe. */
final class PauseControl {
    private final Object lock = new Object();
    private boolean requested;
    private boolean isPaused;
    private boolean ended;

    /** Requests a pause. */
    void request() {
        synchronized (lock) {
            requested = true;
        }
    }

    boolean isRequested() {
        synchronized (lock) {
            return requested && !ended;
        }
    }

    /** Waits until the thread has paused or the pause is cancelled. */
    void await() {
        synchronized (lock) {
            waitWhile(() -> requested && !isPaused && !ended);
        }
    }

    /** Ends the pause. */
    void release() {
        synchronized (lock) {
            requested = false;
            lock.notifyAll();
        }
    }

    /** Ends the pause, and ignores all later requests. */
    void end() {
        synchronized (lock) {
            ended = true;
            lock.notifyAll();
        }
    }

    /** Pauses the calling thread if requested. */
    void pauseHere() {
        synchronized (lock) {
            isPaused = requested && !ended;
            if (isPaused) {
                lock.notifyAll();
                waitWhile(() -> requested && !ended);
                isPaused = false;
            }
        }
    }

    private void waitWhile(BooleanSupplier condition) {
        boolean interrupted = false;
        while (condition.getAsBoolean()) {
            try {
                lock.wait();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
