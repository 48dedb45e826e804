package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.ClientListener;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Calls a user's listener on an executor, one event after the other. Drops events when too many wait. Thread-safe. */
final class ListenerCalls {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");

    private final ClientListener listener;
    private final Executor executor;
    private final Queue<Consumer<ClientListener>> events = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean drops;

    ListenerCalls(ClientListener listener, Executor executor) {
        this.listener = listener;
        this.executor = executor;
    }

    void add(Consumer<ClientListener> event, int mostWaiting) {
        if (waiting.get() >= mostWaiting) {
            if (!drops) {
                drops = true;
                LOG.log(System.Logger.Level.WARNING, "the ClientListener is too slow, so events are dropped");
            }
            return;
        }
        events.add(event);
        if (waiting.getAndIncrement() == 0) {
            executor.execute(this::callAll);
        }
    }

    private void callAll() {
        do {
            call(events.remove());
        } while (waiting.decrementAndGet() > 0);
        drops = false;
    }

    private void call(Consumer<ClientListener> event) {
        try {
            event.accept(listener);
        } catch (Throwable thrown) {
            LOG.log(System.Logger.Level.WARNING, "a ClientListener failed", thrown);
        }
    }
}
