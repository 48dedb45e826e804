package dev.pinwheel.etcd.spi.support;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Tracks a transport's open exchanges, so that the adapter can fail them all when it closes. Some HTTP stacks leave
 * their exchanges pending when they are closed. Thread-safe.
 */
public final class OpenExchanges {
    private final Set<SerialExchange> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Creates an empty set. */
    public OpenExchanges() {
        // Nothing to prepare.
    }

    /**
     * Starts an exchange, and signals {@link ResponseListener#onStart} on this thread.
     *
     * @return the exchange, which the adapter sends and then {@linkplain SerialExchange#attach attaches}. Empty if it
     *     has ended already, because the transport is closed or the listener cancelled it: then the adapter must send
     *     nothing
     */
    public Optional<SerialExchange> start(ResponseListener listener) {
        return start(listener, Runnable::run);
    }

    /**
     * Starts an exchange whose later signals run on an executor. For adapters that keep an exchange on one thread, such
     * as the caller's.
     *
     * @param signals runs the tasks of one exchange serially, either inline or later
     * @return as for {@link #start(ResponseListener)}
     */
    public Optional<SerialExchange> start(ResponseListener listener, Executor signals) {
        requireNonNull(signals, "signals");
        SerialExchange exchange = new SerialExchange(requireNonNull(listener, "listener"), signals, open::remove);
        open.add(exchange);
        if (closed) {
            exchange.close();
        }
        return exchange.start(listener) ? Optional.of(exchange) : Optional.empty();
    }

    /**
     * Ends all exchanges with {@link TransportException.Kind#CLOSED}, and later ones as soon as they start. Closing
     * twice does nothing.
     */
    public void close() {
        closed = true;
        open.forEach(SerialExchange::close);
    }
}
