package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.callback.Callbacks;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The parts that all calls and streams over one transport share. Thread-safe. */
public final class Engine implements AutoCloseable {

    private final Transport transport;
    private final Protocol protocol;
    private final Settings settings;
    private final Rings rings;
    private final Timer timer;
    private final Shared shared;
    private final Probes probes = new Probes(this);
    private final EndpointMonitor monitor = new EndpointMonitor(this);

    /** The state that a client has once, also if it has two engines. */
    record Shared(
            Authorization authorization,
            HighestRevision highest,
            CallLimit limit,
            WriteGate writes,
            FirstResponse first,
            Pauses pauses,
            ClientEvents events,
            Observers observers,
            Availability availability,
            AtomicBoolean isClosed) {}

    /** An engine that closes its transport, its timer and the client's own threads for callbacks. */
    public Engine(Transport transport, Protocol protocol, Settings settings, Rings rings, Timer timer) {
        this(
                transport,
                protocol,
                settings,
                rings,
                timer,
                new Shared(
                        Authorization.of(protocol, settings, rings.current().all()),
                        new HighestRevision(protocol),
                        new CallLimit(settings.mostCalls()),
                        new WriteGate(),
                        new FirstResponse(),
                        new Pauses(timer),
                        new ClientEvents(settings.listeners(), settings.callbacks()),
                        new Observers(settings.observers()),
                        new Availability(),
                        new AtomicBoolean()));
    }

    private Engine(Transport transport, Protocol protocol, Settings settings, Rings rings, Timer timer, Shared shared) {
        this.transport = transport;
        this.protocol = protocol;
        this.settings = settings;
        this.rings = rings;
        this.timer = timer;
        this.shared = shared;
    }

    /**
     * Returns an engine over other connections, for streams that a flood of calls must not delay. Its probes test these
     * connections, so it has suspects of its own (F13).
     *
     * @param other closed by the caller
     */
    public Engine over(Transport other) {
        return new Engine(other, protocol, settings, rings.newFollower(), timer, shared);
    }

    /** Runs an exchange on the thread that waits for it, if that is free, or else on the threads of the transport. */
    void execute(HttpRequest request, ResponseListener listener, Optional<Caller> caller) {
        if (caller.isPresent() && caller.get().accepts(() -> transport.executeOnCaller(request, listener))) {
            return;
        }
        boolean isInterrupted = Thread.interrupted(); // Or else some HTTP stacks refuse to connect.
        try {
            transport.execute(request, listener);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs code of the application, which must not run on the threads of a transport (TC1). */
    public void runCallback(Runnable callback) {
        settings.callbacks().execute(callback);
    }

    public Protocol protocol() {
        return protocol;
    }

    public Settings settings() {
        return settings;
    }

    public Rings rings() {
        return rings;
    }

    public Timer timer() {
        return timer;
    }

    public Probes probes() {
        return probes;
    }

    public ClientEvents events() {
        return shared.events();
    }

    public WriteGate writes() {
        return shared.writes();
    }

    EndpointMonitor monitor() {
        return monitor;
    }

    Shared shared() {
        return shared;
    }

    /** Checks that the client is not closed. */
    public void requireOpen() {
        if (shared.isClosed().get()) {
            throw CallExceptions.clientClosed();
        }
    }

    @Override
    public void close() {
        if (shared.isClosed().compareAndSet(false, true)) {
            transport.close();
            shared.pauses().close(); // The next attempt of these calls finds the transport closed.
            timer.close();
            if (settings.callbacks() instanceof Callbacks own) {
                own.close();
            }
        }
    }
}
