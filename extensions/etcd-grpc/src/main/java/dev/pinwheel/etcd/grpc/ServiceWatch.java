package dev.pinwheel.etcd.grpc;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;
import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spi.support.BackgroundLog;
import dev.pinwheel.etcd.v3.watch.Mirror;
import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows a service's entries with a mirror, and reopens the mirror if it ends. Runs in the channel's synchronization
 * context, except for opening the mirror, which blocks.
 */
final class ServiceWatch {
    private static final System.Logger LOG = BackgroundLog.named("dev.pinwheel.etcd");

    interface Listener {
        void onServers(List<InetSocketAddress> unresolved);

        void onReadFailed(Throwable failure);
    }

    private enum State {
        /** There is no mirror, so the next tick opens one. */
        WAITING,
        OPENING,
        WATCHING,
        /** The resolver is shut down, or the client is closed. */
        STOPPED
    }

    private final Supplier<Mirror> mirrors;
    private final LongSupplier clock;
    private final SynchronizationContext context;
    private final Executor executor;
    private final Listener listener;
    private final KnownServers servers;
    private State state = State.WAITING;
    private @Nullable Mirror mirror;

    ServiceWatch(
            String service, Supplier<Mirror> mirrors, LongSupplier clock, NameResolver.Args args, Listener listener) {
        this.mirrors = mirrors;
        this.clock = clock;
        this.context = args.getSynchronizationContext();
        this.executor = requireNonNull(args.getOffloadExecutor(), "offloadExecutor");
        this.listener = listener;
        this.servers = new KnownServers(
                service,
                key -> LOG.log(
                        WARNING,
                        "the gRPC resolver is ignoring " + ServerText.printable(key.toString())
                                + ", because its value is not of the form {\"Addr\":\"host:port\"}"));
    }

    /** Opens a mirror if there is none. Otherwise checks the mirror's age, which needs no request. */
    void tick() {
        if (state == State.WAITING) {
            state = State.OPENING;
            executor.execute(this::open);
        } else if (state == State.WATCHING) {
            checkAge();
        }
    }

    boolean isStopped() {
        return state == State.STOPPED;
    }

    void stop() {
        closeMirror(State.STOPPED);
    }

    private void open() {
        try {
            Mirror opened = mirrors.get();
            context.execute(() -> onOpened(opened));
        } catch (Throwable failure) {
            context.execute(() -> onOpenFailed(failure));
        }
    }

    private void onOpened(Mirror opened) {
        if (state == State.STOPPED) {
            opened.close();
            return;
        }
        state = State.WATCHING;
        mirror = opened;
        try {
            // The future isn't needed, because age() throws once the mirror has ended.
            var _ = opened.onKeyChanges(changes -> context.execute(() -> onChanges(opened, changes)));
        } catch (RuntimeException ended) {
            onMirrorEnded(ended);
        }
    }

    private void onOpenFailed(Throwable failure) {
        if (state != State.STOPPED) {
            boolean isClientClosed = failure instanceof IllegalStateException;
            state = isClientClosed ? State.STOPPED : State.WAITING;
            listener.onReadFailed(failure);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Mirrors are compared by identity.
    private void onChanges(Mirror source, Mirror.Changes changes) {
        if (source != mirror) {
            return;
        }
        long now = clock.getAsLong();
        if (changes.isInitial()) {
            servers.onNewMirror(now);
        } else {
            checkAge();
        }
        changes.keys().forEach(change -> servers.onChange(change, now));
        listener.onServers(servers.addresses());
    }

    private void checkAge() {
        Duration age;
        try {
            age = requireNonNull(mirror).age();
        } catch (RuntimeException ended) {
            onMirrorEnded(ended);
            return;
        }
        if (servers.onAge(age, clock.getAsLong())) {
            listener.onServers(servers.addresses());
        }
    }

    /**
     * If a rejection persists, reopening fails too, and the listener hears about it then. An invalid response may
     * affect only the watch, so the listener hears about it now.
     */
    private void onMirrorEnded(RuntimeException cause) {
        LOG.log(DEBUG, "the gRPC resolver's etcd mirror stopped", cause);
        closeMirror(State.WAITING);
        if (cause instanceof InvalidResponseException) {
            listener.onReadFailed(cause);
        }
    }

    private void closeMirror(State next) {
        state = next;
        if (mirror != null) {
            mirror.close();
            mirror = null;
        }
    }
}
