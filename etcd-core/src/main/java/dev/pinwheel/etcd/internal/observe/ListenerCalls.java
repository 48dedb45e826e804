package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Delivers events to one listener, serially, on an executor. Drops events if the backlog is too long. Thread-safe. */
final class ListenerCalls {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    private final ClientListener listener;
    private final Mailbox calls;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean isDropping;
    private volatile boolean hasEnded;

    /** The ongoing outage that was reported to this listener. Only accessed from the mailbox. */
    private Optional<ClientEvents.Outage> reportedOutage = Optional.empty();

    ListenerCalls(ClientListener listener, Executor executor, ClientRuntime runtime) {
        this.listener = listener;
        this.calls = Mailbox.sharing(executor, runtime, Futures::log);
    }

    void add(Consumer<ClientListener> event, int maxWaiting) {
        if (waiting.get() >= maxWaiting) {
            if (!isDropping) {
                isDropping = true;
                LOG.log(System.Logger.Level.WARNING, "dropping events because a ClientListener is too slow");
            }
            return;
        }
        waiting.incrementAndGet();
        calls.execute(() -> call(event));
    }

    boolean isFor(ClientListener other) {
        return listener.equals(other);
    }

    void end() {
        hasEnded = true;
    }

    /**
     * Reports an outage at most once. A listener added just as an outage is being reported would otherwise see it
     * twice. Must run in the mailbox.
     */
    void unavailable(ClientEvents.Outage outage, Duration since) {
        if (!reportedOutage.equals(Optional.of(outage))) {
            reportedOutage = Optional.of(outage);
            listener.unavailable(since, outage.reason());
        }
    }

    /** Reports the end of an outage, but only if this listener saw its start. Must run in the mailbox. */
    void available(Optional<ClientEvents.Outage> ended, Duration after) {
        if (reportedOutage.equals(ended)) {
            reportedOutage = Optional.empty();
            listener.available(after);
        }
    }

    private void call(Consumer<ClientListener> event) {
        try {
            if (!hasEnded) {
                event.accept(listener);
            }
        } catch (Throwable thrown) {
            LOG.log(System.Logger.Level.WARNING, "a ClientListener threw an exception", thrown);
        } finally {
            if (waiting.decrementAndGet() == 0) {
                isDropping = false;
            }
        }
    }
}
