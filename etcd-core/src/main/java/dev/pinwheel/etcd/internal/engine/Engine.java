package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.callback.Callbacks;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The parts that all calls and streams over one transport share. Thread-safe. */
public final class Engine implements AutoCloseable {

    private final Transport transport;
    private final Protocol protocol;
    private final Settings settings;
    private final Rings rings;
    private final Timer timer;
    private final Shared shared;
    private final StreamTargets streamTargets;
    private final Probes probes = new Probes(this);
    private final EndpointMonitor monitor = new EndpointMonitor(this);
    private final Connections connections = new Connections(this);
    private final ForeignMembers foreign = new ForeignMembers(this);
    private volatile Optional<Engine> sibling = Optional.empty();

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
            ClusterIdentity identity,
            Lookups lookups,
            Preparation preparation,
            AtomicBoolean isClosed) {}

    /** An engine that closes its transport, its timer and the client's own threads for callbacks. */
    public Engine(Transport transport, Protocol protocol, Settings settings, Rings rings, Timer timer) {
        this.transport = transport;
        this.protocol = protocol;
        this.settings = settings;
        this.rings = rings;
        this.timer = timer;
        this.streamTargets = new StreamTargets(rings);
        ClientEvents events = new ClientEvents(
                settings.listeners(),
                settings.callbacks(),
                new Suspicions(() -> rings.current().all(), settings.runtime()));
        this.shared = new Shared(
                Authorization.of(protocol, settings, rings.current().all()),
                new HighestRevision(this),
                new CallLimit(settings.mostCalls()),
                new WriteGate(),
                new FirstResponse(settings.runtime()),
                new Pauses(timer),
                events,
                new Observers(settings.observers()),
                new Availability(),
                new ClusterIdentity(events, settings.runtime()),
                new Lookups(settings, rings, timer),
                new Preparation(this),
                new AtomicBoolean());
        rings.whenChanged(() -> {
            events.targetsChanged();
            monitor.targetsChanged();
        });
    }

    private Engine(Transport transport, Engine ofCalls) {
        this.transport = transport;
        this.protocol = ofCalls.protocol;
        this.settings = ofCalls.settings;
        this.rings = ofCalls.rings.newFollower();
        this.timer = ofCalls.timer;
        this.shared = ofCalls.shared;
        this.streamTargets = new StreamTargets(rings);
        rings.whenChanged(monitor::targetsChanged);
    }

    /**
     * Returns an engine over other connections, for streams that a flood of calls must not delay. Its probes test these
     * connections, so it has suspects of its own (F13).
     *
     * @param other closed by the caller
     */
    public Engine over(Transport other) {
        Engine ofStreams = new Engine(other, this);
        ofStreams.sibling = Optional.of(this);
        sibling = Optional.of(ofStreams);
        return ofStreams;
    }

    /**
     * Runs an exchange on the thread that waits for it, if that is free, or else on the threads of the transport.
     *
     * @param broken gets what the transport throws, although it must not
     */
    void execute(HttpRequest request, ResponseListener listener, Optional<Caller> caller, Consumer<Throwable> broken) {
        if (caller.isPresent()
                && caller.get()
                        .accepts(() -> Futures.guard(() -> transport.executeOnCaller(request, listener), broken))) {
            return;
        }
        boolean isInterrupted = Thread.interrupted(); // Or else some HTTP stacks refuse to connect.
        Futures.guard(() -> transport.execute(request, listener), broken);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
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

    public ClientRuntime runtime() {
        return settings.runtime();
    }

    public Rings rings() {
        return rings;
    }

    public Timer timer() {
        return timer;
    }

    public StreamTargets streamTargets() {
        return streamTargets;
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

    /**
     * Adds an action that runs when the client begins to use another cluster, before any call goes there (C10). It must
     * not block.
     */
    public void onNewCluster(Runnable action) {
        shared.identity().onNewCluster(action);
    }

    /** Lets the client belong to the cluster that its endpoints name next, because the user has set them. */
    public void forgetCluster() {
        shared.identity().reset();
        shared.preparation().reset();
    }

    /** Returns a future that ends when the client knows the addresses of its endpoints, and perhaps their cluster. */
    public CompletableFuture<?> prepare() {
        return shared.preparation().begin().end().copy();
    }

    /** Looks the addresses of the endpoints up, in the background. */
    public void lookUpAddresses() {
        var unused = shared.lookups().lookUp();
    }

    /** Sets what looks for other endpoints when all have failed; empty for nothing. It may block. */
    public void discoverWith(Optional<Runnable> search) {
        shared.lookups().discoverWith(search);
    }

    /** Returns the request that asks a member for its cluster; empty if the client does not check that. */
    Optional<Request> identityProbe() {
        return settings.probes().isOff() ? Optional.empty() : protocol.identityProbe();
    }

    /** Returns the client's other engine, if it has two. */
    Optional<Engine> sibling() {
        return sibling;
    }

    Connections connections() {
        return connections;
    }

    ForeignMembers foreign() {
        return foreign;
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
            shared.lookups().close();
            timer.close();
            if (settings.callbacks() instanceof Callbacks own) {
                own.close();
            }
        }
    }
}
