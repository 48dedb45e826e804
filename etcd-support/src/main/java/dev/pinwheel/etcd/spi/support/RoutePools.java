package dev.pinwheel.etcd.spi.support;

import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.HttpUris;
import dev.pinwheel.etcd.spi.Route;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Keeps one connection pool per origin and {@link Route}. When a request uses a newer {@link Route#generation()}, the
 * older pools for the same origin and address close their idle connections, and each of those pools is discarded after
 * its last exchange. Thread-safe.
 *
 * @param <P> the adapter's pool
 */
public final class RoutePools<P extends RoutePools.Pool> implements AutoCloseable {

    /** The connections of one origin and route. */
    public interface Pool {

        /**
         * Closes the connections that have no active exchange. Called when a newer generation replaces this pool, and
         * again whenever one of its exchanges ends. Once no exchange is left, {@link #close} is called instead. No
         * timer calls this method, so the pool must enforce {@code connectionIdleTimeout} itself.
         */
        void closeIdle();

        /** Closes all connections, when the pool is discarded or the transport closes. May be called more than once. */
        void close();
    }

    /**
     * What a pool connects to.
     *
     * @param host in lower case; an IPv6 address has no brackets
     * @param port the URI's port, or the scheme's default port
     */
    public record Target(boolean isSecure, String host, int port, Route route) {

        private static Target of(HttpRequest request) {
            URI uri = request.uri();
            HttpUris.requireHttp(uri);
            boolean isSecure = "https".equalsIgnoreCase(uri.getScheme());
            String host = HttpUris.host(uri).toLowerCase(Locale.ROOT);
            int port = HttpUris.port(uri);
            return new Target(
                    isSecure,
                    host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                    port >= 0 ? port : isSecure ? 443 : 80,
                    request.route());
        }

        private boolean replaces(Target other) {
            return isSecure == other.isSecure
                    && port == other.port
                    && host.equals(other.host)
                    && route.address().equals(other.route.address())
                    && route.generation() > other.route.generation();
        }
    }

    private static final int DROPPED = -1;

    private final long idleNanos;
    private final Executor closer;
    private final Function<Target, P> create;
    private final Map<Target, Entry> current = new ConcurrentHashMap<>();
    private final Set<Entry> unclosed = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Creates an empty set of pools.
     *
     * @param idleTimeout how long a pool must be unused before it may be discarded; zero for no limit
     * @param closer runs the methods of {@link Pool}, which may block
     * @param create creates a pool. It must not open connections or start threads, because if two threads race to
     *     create the same pool, one result is dropped without being closed
     */
    public RoutePools(Duration idleTimeout, Executor closer, Function<Target, P> create) {
        this.idleNanos =
                idleTimeout.isZero() ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(Timeouts.millis(idleTimeout));
        this.closer = closer;
        this.create = create;
    }

    /**
     * Returns the pool for a request, and keeps that pool open until the exchange ends. Call this once per exchange,
     * before passing the request to the HTTP stack.
     *
     * @throws IllegalArgumentException if the URI is not an absolute http or https URI with a host
     */
    public P use(HttpRequest request, SerialExchange exchange) {
        Target target = Target.of(request);
        Entry known = current.get(target);
        Entry entry = known != null && known.acquire() ? known : add(new Entry(target, create.apply(target)));
        exchange.afterEnd(entry);
        return entry.pool;
    }

    private Entry add(Entry added) {
        List<Entry> outdated = new ArrayList<>();
        synchronized (this) {
            Entry known = current.get(added.target);
            if (known != null && known.acquire()) {
                return known;
            }
            for (Entry other : current.values()) {
                if (other.target.replaces(added.target)) {
                    added.isOutdated = true;
                }
                if (!other.isOutdated && (added.target.replaces(other.target) || other.isForgotten())) {
                    other.isOutdated = true;
                    outdated.add(other);
                }
            }
            unclosed.add(added);
            current.put(added.target, added);
        }
        outdated.forEach(Entry::shrink);
        return added;
    }

    /** Returns the pools that have not been closed. */
    public List<P> all() {
        return unclosed.stream().map(entry -> entry.pool).toList();
    }

    /** Closes all pools on the calling thread. A pool created afterwards is closed when its exchange ends. */
    @Override
    public void close() {
        closed = true;
        unclosed.forEach(Entry::close);
    }

    /** A pool and its count of active exchanges. {@link #run} is called whenever one of them ends. */
    private final class Entry implements Runnable {
        private final Target target;
        private final P pool;
        private final AtomicInteger exchanges = new AtomicInteger(1);
        private volatile long lastUsed = System.nanoTime();
        private volatile boolean isOutdated; // Written while holding the RoutePools lock.

        Entry(Target target, P pool) {
            this.target = target;
            this.pool = pool;
        }

        boolean acquire() {
            return exchanges.getAndUpdate(count -> count == DROPPED ? count : count + 1) != DROPPED;
        }

        boolean isForgotten() {
            return exchanges.get() == 0 && System.nanoTime() - lastUsed > idleNanos;
        }

        @Override
        public void run() {
            lastUsed = System.nanoTime();
            exchanges.decrementAndGet();
            if (isOutdated || closed) {
                shrink();
            }
        }

        void shrink() {
            boolean isUnused = exchanges.compareAndSet(0, DROPPED);
            if (isUnused) {
                current.remove(target, this);
            }
            Runnable task = isUnused ? this::close : pool::closeIdle;
            try {
                closer.execute(task);
            } catch (RejectedExecutionException | OutOfMemoryError noThread) {
                task.run();
            }
        }

        void close() {
            pool.close();
            unclosed.remove(this);
        }
    }
}
