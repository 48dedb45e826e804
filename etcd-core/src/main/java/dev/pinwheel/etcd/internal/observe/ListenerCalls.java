package dev.pinwheel.etcd.internal.observe;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Calls a user's listener on an executor, one event after the other. Drops events when too many wait. Thread-safe. */
final class ListenerCalls {
    private static final System.Logger LOG = System.getLogger("dev.pinwheel.etcd");

    private final ClientListener listener;
    private final Mailbox calls;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean isDropping;
    private volatile boolean hasEnded;

    /** The outage that the listener knows of. Only events use it. */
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

    /** Runs as an event. A listener that is added while an outage is reported would otherwise get it twice. */
    void unavailable(ClientEvents.Outage outage, Duration since) {
        if (!reportedOutage.equals(Optional.of(outage))) {
            reportedOutage = Optional.of(outage);
            listener.unavailable(since, outage.reason());
        }
    }

    /** Runs as an event. A listener gets the end of an outage only after its begin. */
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
