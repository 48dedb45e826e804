package dev.pinwheel.etcd.internal.client;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** A single-threaded executor that also works in virtual time. Its thread starts when the first task is submitted. */
public final class SingleThreadExecutor implements Executor, AutoCloseable {
    private final Inbox<Runnable> tasks;
    private final Thread thread;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile boolean isClosed;

    public SingleThreadExecutor(ClientRuntime runtime, String name) {
        tasks = new Inbox<>(runtime);
        thread = runtime.threads(name).newThread(this::runTasks);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!isStarted.getAndSet(true)) {
            thread.start();
        }
    }

    private void runTasks() {
        while (!isClosed) {
            try {
                Futures.guard(tasks.take(), Futures::log);
            } catch (InterruptedException ofAnEarlierTask) {
                // Ignore an interrupt left over from an earlier task. Only close() stops this thread.
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        tasks.add(() -> {});
    }
}
