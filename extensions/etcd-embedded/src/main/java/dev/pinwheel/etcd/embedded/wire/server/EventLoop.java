package dev.pinwheel.etcd.embedded.wire.server;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The thread of a server, with its sockets, tasks and timers. */
final class EventLoop {
    private static final int SCRATCH = 64 * 1024;
    // Limits the tasks per iteration, so that they cannot starve socket I/O.
    private static final int MAX_TASKS_AT_ONCE = 1_024;

    private final Selector selector;
    private final Thread thread;
    private final PauseControl pause = new PauseControl();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Timers timers = new Timers();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(SCRATCH);
    private volatile boolean stopped;
    private volatile boolean ended;

    EventLoop(String threadPrefix) throws IOException {
        this.selector = Selector.open();
        this.thread =
                Thread.ofPlatform().name(threadPrefix + "-selector").daemon().unstarted(this::loop);
    }

    /** Starts the thread. */
    void start() {
        thread.start();
    }

    /** Registers a channel. Call this on the loop's thread, or before {@link #start}. */
    SelectionKey register(SelectableChannel channel, int interest, Selectable selectable) throws IOException {
        return channel.register(selector, interest, selectable);
    }

    /** Runs a task on the loop's thread: inline if called from that thread, otherwise by queuing it. */
    void run(Runnable task) {
        if (isOnThread()) {
            task.run();
            return;
        }
        tasks.add(task);
        selector.wakeup();
        if (ended) {
            runTasks(); // The loop's thread has exited, so run the task here.
        }
    }

    /** Runs a task on the loop's thread and waits for it to finish. Do not call this while the loop is paused. */
    void runAndWait(Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        run(() -> {
            try {
                task.run();
            } finally {
                done.complete(null);
            }
        });
        done.join();
    }

    /**
     * Releases closed sockets by running a select, because the JDK defers closing a registered channel until then. Call
     * this on the loop's thread.
     */
    void releaseClosed() {
        try {
            selector.selectNow();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Runs a callback, and reports its exceptions. Call this on the loop's thread. */
    void protect(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException | Error failure) {
            report(failure);
        }
    }

    /** Runs a task later. */
    void schedule(Duration delay, Runnable task) {
        long now = timers.now();
        run(() -> {
            if (!stopped) {
                timers.add(now, delay, () -> protect(task));
            }
        });
    }

    /** Runs a task soon, after the current one. Call this on the loop's thread. */
    void runLater(Runnable task) {
        tasks.add(task);
    }

    /** Starts a timer, and returns a task that cancels it. Call both on the loop's thread. */
    Runnable startTimer(Duration delay, Runnable task) {
        Timers.Timer timer = timers.add(timers.now(), delay, () -> protect(task));
        return () -> timers.cancel(timer);
    }

    /** Clears and returns the shared scratch buffer. Call this on the loop's thread. */
    ByteBuffer scratch() {
        return scratch.clear();
    }

    /**
     * Pauses the loop until {@link #resume}, and waits for it to pause. If called on the loop's thread, the pause
     * starts after the current callback instead.
     */
    void pause() {
        pause.request();
        if (!isOnThread()) {
            selector.wakeup();
            pause.await();
        }
    }

    void resume() {
        pause.release();
    }

    /** Resets all open connections. Call this on the loop's thread. */
    void resetConnections() {
        connections().forEach(Connection::resetNow);
        releaseClosed();
    }

    /** Returns the open connections. Call this on the loop's thread. */
    List<Connection> connections() {
        return selector.keys().stream()
                .map(SelectionKey::attachment)
                .filter(Connection.class::isInstance)
                .map(Connection.class::cast)
                .toList();
    }

    /**
     * Closes all channels and waits for the thread to exit. If called on the loop's thread, the thread exits after the
     * current callback instead.
     */
    void stop() {
        stopped = true;
        pause.end();
        if (isOnThread()) {
            closeAll();
        } else {
            selector.wakeup();
            joinThread();
        }
    }

    /** Passes a failure to the thread's uncaught exception handler. Call this on the loop's thread. */
    void report(Throwable failure) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }

    /** Closes a channel with a reset. Call this on the loop's thread. */
    void closeWithReset(SocketChannel channel) {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException alreadyClosed) {
            // Nothing to reset.
        }
        close(channel);
    }

    /** Closes a channel. Call this on the loop's thread. */
    void close(Closeable channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // The system frees the descriptor in any case.
        }
    }

    private void loop() {
        try {
            while (!stopped) {
                pauseIfRequested();
                runOnce();
            }
        } catch (IOException failure) {
            report(failure);
        } finally {
            stopped = true;
            pause.end();
            closeAll();
        }
    }

    private void pauseIfRequested() throws IOException {
        if (pause.isRequested()) {
            selector.selectNow(); // Release closed sockets before pausing, as a real process would already have done.
            pause.pauseHere();
        }
    }

    private void runOnce() throws IOException {
        if (stopped) {
            return;
        }
        if (tasks.isEmpty()) {
            selector.select(timers.millisToNext());
        } else {
            selector.selectNow(); // Do not block, because tasks are waiting.
        }
        Iterator<SelectionKey> ready = selector.selectedKeys().iterator();
        while (!stopped && ready.hasNext()) {
            SelectionKey key = ready.next();
            ready.remove();
            if (key.isValid()) {
                protect(((Selectable) key.attachment())::ready);
            }
        }
        runTasks();
        timers.runDue();
    }

    private void runTasks() {
        Runnable task = tasks.poll();
        for (int i = 1; task != null; i++) {
            protect(task);
            task = i < MAX_TASKS_AT_ONCE || stopped ? tasks.poll() : null;
        }
        if (!tasks.isEmpty()) {
            selector.wakeup();
        }
    }

    private void closeAll() {
        if (selector.isOpen()) {
            for (SelectionKey key : List.copyOf(selector.keys())) {
                ((Selectable) key.attachment()).kill();
            }
            close(selector); // This is what actually releases the registered sockets.
            timers.clear();
            ended = true;
            runTasks();
        }
    }

    private boolean isOnThread() {
        return Thread.currentThread() == thread;
    }

    private void joinThread() {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException later) {
                interrupted = true; // Keep waiting, because the thread is about to exit.
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
