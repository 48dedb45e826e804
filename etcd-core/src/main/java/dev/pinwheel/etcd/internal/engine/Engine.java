package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.callback.Callbacks;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.observe.Observers;
import dev.pinwheel.etcd.internal.observe.Stats;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.ClientClosed;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Pauses;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;

/** The parts that all calls and streams over one transport share. Thread-safe. */
public final class Engine implements AutoCloseable {

    private final Transport transport;
    private final Protocol protocol;
    private final Settings settings;
    private final Rings rings;
    private final Timer timer;
    private final Shared shared;
    private final StreamTargets streamTargets;
    private final Health health;
    private final DirectCalls direct = new DirectCalls(this);
    private final Connections connections = new Connections(this);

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

            Lookups lookups,
            Preparation preparation,
            UnservedPaths unserved,
            AtomicBoolean isClosed) {}

    /** An engine that closes its transport, its timer and the client's own threads for callbacks. */
    public Engine(
            Transport transport,
            Protocol protocol,
            Settings settings,
            Rings rings,
            Timer timer,
            Function<Engine, Health> checks) {
        this.transport = transport;
        this.protocol = protocol;
        this.settings = settings;
        this.rings = rings;
        this.timer = timer;
        this.streamTargets = new StreamTargets(rings);
        ClientEvents events = new ClientEvents(
                settings.listeners(),
                settings.callbacks(),
                () -> rings.current().all(),
                settings.runtime());
        this.shared = new Shared(
                Authorization.of(protocol, settings, rings.current().all()),
                new HighestRevision(this),
                new CallLimit(settings.mostCalls()),
                new WriteGate(),
                new FirstResponse(settings.runtime()),
                new Pauses(timer),
                events,
                new Observers(settings.observers()),
                new Lookups(settings, rings, timer),
                new Preparation(this),
                new UnservedPaths(settings.runtime()),
                new AtomicBoolean());
        this.health = checks.apply(this);
        rings.whenChanged(() -> {
            events.targetsChanged();
            health.monitor().targetsChanged();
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
        this.health = ofCalls.health.over(this);
        rings.whenChanged(health.monitor()::targetsChanged);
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

    public DirectCalls direct() {
        return direct;
    }

    public Health.Membership membership() {
        return health.membership();
    }

    public Pauses pauses() {
        return shared.pauses();
    }

    public Lookups lookups() {
        return shared.lookups();
    }

    public Authorization authorization() {
        return shared.authorization();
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
        membership().onNewCluster(action);
    }

    /** Lets the client belong to the cluster that its endpoints name next, because the user has set them. */
    public void forgetCluster() {
        membership().reset();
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
    public Optional<Request> identityProbe() {
        return settings.probes().isOff() ? Optional.empty() : protocol.identityProbe();
    }

    /** Returns the client's other engine, if it has two. */
    public Optional<Engine> sibling() {
        return sibling;
    }

    /** Lets later requests to a target take a new connection. */
    public void reconnect(URI target) {
        connections.replace(connections.to(target));
    }

    /** Returns the targets of the ring to which this engine has sent requests. */
    public List<URI> usedTargets() {
        return connections.used();
    }

    Connections connections() {
        return connections;
    }

    Health.Outages outages() {
        return health.outages();
    }

    public Health.Monitor monitor() {
        return health.monitor();
    }

    /** Returns the optional requests that the client does without. */
    public UnservedPaths unserved() {
        return shared.unserved();
    }

    Shared shared() {
        return shared;
    }

    /** Adds the engine's numbers to those of an API. {@code lags} has the nanoseconds of each open watch. */
    public Stats stats(LongStream lags, int leases, int locksHeld, int locksWaiting) {
        List<URI> endpoints = Targets.endpointsOf(rings.current().endpoints());
        Optional<Duration> outage = health.outages().current();
        // A member without a quorum can keep a watch open, and knows nothing of newer changes.
        long atLeast = outage.orElse(Duration.ZERO).toNanos();
        LongSummaryStatistics watches = lags.map(lag -> Math.max(lag, atLeast)).summaryStatistics();
        return new Stats(
                shared.isClosed().get(),
                outage.isEmpty(),
                endpoints.size(),
                (int) endpoints.stream().filter(rings::isSuspectAnywhere).count(),
                settings.mostCalls() - shared.limit().free(),
                shared.limit().waiting(),
                (int) watches.getCount(),
                Duration.ofNanos(Math.max(0, watches.getMax())),
                leases,
                locksHeld,
                locksWaiting);
    }

    /** Checks that the client is not closed. */
    public void requireOpen() {
        if (shared.isClosed().get()) {
            throw ClientClosed.exception();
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
