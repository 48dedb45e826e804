package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.observe.ObservedCall;
import dev.pinwheel.etcd.internal.protocol.Protocol;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Interruptible;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * How the calls of one operation run: where, for how long, and on which threads. An operation also reaches the parts of
 * its engine through this context, so that it does not have to know {@link Engine}.
 *
 * @param ringHolder holds the endpoints to try; each call records there which endpoints work
 * @param responseTimeout the timeout of each attempt; zero for none (F11)
 * @param deadline the deadline that all calls of the operation share
 * @param callbacks the executor that decodes the responses and completes the futures
 * @param caller the thread that blocks for the operation, if that thread also runs the HTTP exchanges
 * @param observed the application's calls to which observers attribute the attempts: several if puts are joined into
 *     one transaction, and none if the client has no observers
 * @param inOutage what a call does when all endpoints have failed
 */
public record CallContext(
        Engine engine,
        Purpose purpose,
        RingHolder ringHolder,
        Duration responseTimeout,
        Optional<Deadline> deadline,
        Executor callbacks,
        Optional<Caller> caller,
        List<ObservedCall> observed,
        InOutage inOutage) {

    /** What a call does when all endpoints have failed. */
    public enum InOutage {
        /**
         * The call fails without the quick single-target retries (F3.5). Used for the client's background work, which
         * has its own retry loop and backoff.
         */
        FAIL,
        /** The call retries for a short time where that can help, as {@link Rounds} decides (F3). */
        TRY_BRIEFLY,
        /** The call waits for etcd until its deadline, if it has one. This is {@code waitForReady} (F21). */
        WAIT
    }

    /** Returns the context of the application's calls, without a deadline. */
    public static CallContext of(Engine engine) {
        return new CallContext(
                engine,
                Purpose.CLUSTER,
                engine.ringHolder(),
                engine.settings().timeouts().response(),
                Optional.empty(),
                engine.settings().hooks().executor(),
                Optional.empty(),
                List.of(),
                engine.settings().waitsForReady() ? InOutage.WAIT : InOutage.TRY_BRIEFLY);
    }

    /**
     * Returns a copy whose calls go only to this endpoint, without credentials. They never change which endpoint the
     * client's other calls try first.
     */
    public CallContext at(URI endpoint) {
        return to(Purpose.ANY_SERVER, new RingHolder(EndpointRing.of(endpoint)));
    }

    /**
     * Returns the context for a probe of one endpoint or address, with the client's response timeout and without
     * credentials.
     */
    public CallContext probing(URI target) {
        return probing(target, Purpose.PROBE);
    }

    /** Like {@link #probing(URI)}, but for another kind of probe. */
    public CallContext probing(URI target, Purpose why) {
        return of(engine).to(why, new RingHolder(EndpointRing.of(target)));
    }

    /**
     * Returns the context for a probe of one endpoint or address, with {@code timeout} as its only time limit. The
     * {@link Purpose} decides whether the probe carries credentials.
     */
    public CallContext probing(URI target, Purpose why, Duration timeout) {
        return probing(target, why).within(timeout, Duration.ZERO);
    }

    /**
     * Returns the context for a login on behalf of a call with this context. The login does not run on that call's
     * threads, because other calls wait for the same login.
     *
     * <p>The login always goes to the client's endpoints, even if the call is for one particular member. That member
     * may be a learner, which accepts tokens but cannot issue them.
     *
     * <p>If that member is one of the client's endpoints, the login tries it first. Another endpoint may belong to a
     * different cluster, whose token the member would reject.
     */
    CallContext forLogin() {
        CallContext login = withThreads(Runnable::run, Optional.empty());
        if (purpose.isForCluster()) {
            return login.to(Purpose.LOGIN, engine.ringHolder());
        }
        EndpointRing memberFirst =
                engine.ringHolder().current().pinnedTo(ringHolder.current().first());
        return login.to(Purpose.LOGIN_FOR_MEMBER, new RingHolder(memberFirst));
    }

    CallContext to(Purpose other, RingHolder endpoints) {
        return new CallContext(
                engine, other, endpoints, responseTimeout, deadline, callbacks, caller, observed, inOutage);
    }

    /** Returns a copy with the given deadline. */
    public CallContext withDeadline(Optional<Deadline> other) {
        return new CallContext(
                engine, purpose, ringHolder, responseTimeout, other, callbacks, caller, observed, inOutage);
    }

    /** Returns a copy with a deadline that starts now, and with the given response timeout. */
    CallContext within(Duration allowed, Duration forEachResponse) {
        return withDeadline(Optional.of(Deadline.in(runtime(), allowed))).withResponseTimeout(forEachResponse);
    }

    /** Returns a copy with the given response timeout. */
    public CallContext withResponseTimeout(Duration other) {
        return new CallContext(engine, purpose, ringHolder, other, deadline, callbacks, caller, observed, inOutage);
    }

    /**
     * Returns a copy that completes futures on {@code forFutures}, and runs HTTP exchanges on the {@code forExchanges}
     * thread if there is one.
     */
    public CallContext withThreads(Executor forFutures, Optional<Caller> forExchanges) {
        return new CallContext(
                engine, purpose, ringHolder, responseTimeout, deadline, forFutures, forExchanges, observed, inOutage);
    }

    CallContext observedAs(List<ObservedCall> calls) {
        return new CallContext(
                engine, purpose, ringHolder, responseTimeout, deadline, callbacks, caller, calls, inOutage);
    }

    CallContext inBackground() {
        return with(InOutage.FAIL);
    }

    CallContext withoutWaiting() {
        return inOutage == InOutage.WAIT ? with(InOutage.TRY_BRIEFLY) : this;
    }

    private CallContext with(InOutage other) {
        return new CallContext(
                engine, purpose, ringHolder, responseTimeout, deadline, callbacks, caller, observed, other);
    }

    // Properties that are derived from the context.

    boolean isBackground() {
        return inOutage == InOutage.FAIL;
    }

    /** Whether a call that finds all endpoints down waits for etcd until its deadline, instead of failing (F21). */
    public boolean waitsForReady() {
        return inOutage == InOutage.WAIT && purpose.isForCluster() && deadline.isPresent();
    }

    /**
     * Returns whether attempts run in <i>probe mode</i>, in which they ignore the response timeout and rely on probes
     * to detect a dead member (F11).
     *
     * <p>This is the default for v3 calls that any member can serve. It requires v3, because only v3's probes reveal
     * both whether a member has a quorum and its Raft term. It does not apply if the user set the response timeout or
     * disabled probes, or to long operations such as defragmentation, which have no response timeout.
     */
    boolean isProbeMode() {
        return settings().timeouts().isFlexible()
                && !responseTimeout.isZero()
                && purpose.isForAnyMember()
                && protocol().isV3();
    }

    /** Returns the protocol, without the application's headers if the calls go to an untrusted server (K1.2). */
    public Protocol protocol() {
        Protocol protocol = engine.protocol();
        return !protocol.hasCustomHeaders() || isTargetTrusted() ? protocol : protocol.withoutCustomHeaders();
    }

    private boolean isTargetTrusted() {
        if (purpose.isProbe() && purpose != Purpose.CANDIDATE_PROBE) {
            // Check the probe's target, which can be any server: health(URI) probes the given URI, and the monitor
            // probes the target of any slow call.
            URI endpoint = Targets.endpointOf(ringHolder.current().first());
            return connections().isTrusted(endpoint)
                    || Targets.endpointsOf(engine.ringHolder().current().all()).contains(endpoint);
        }
        return purpose != Purpose.ANY_SERVER;
    }

    /** Returns the client's authorization; empty if these calls have no credentials. */
    Optional<Authorization> authorization() {
        return purpose.sendsCredentials() && settings().security().credentials().isPresent()
                ? Optional.of(shared().authorization())
                : Optional.empty();
    }

    /**
     * Whether the calls belong to an operation and carry a v2 password, which etcd has to hash for each request (F23).
     * False for logins and probes.
     */
    public boolean hasV2Password() {
        return !protocol().isV3() && !purpose.isInternal() && authorization().isPresent();
    }

    /** Whether the current thread is blocking for this operation, and was interrupted. */
    public boolean isInterrupted() {
        return callbacks instanceof Caller waiting && waiting.isInterrupted();
    }

    /**
     * Sets the action to run if the thread that blocks for the operation is interrupted. The action gets the reason,
     * and has to cancel the call or other work that is running. Does nothing if no thread blocks for the operation.
     */
    public void onInterrupt(Consumer<String> end) {
        if (callbacks instanceof Interruptible waiting) {
            waiting.onInterrupt(end);
        }
    }

    /**
     * Throws if the client is closed, or if an endpoint would not accept the request, for example because it is too
     * long.
     */
    public void requireSendable(Request request) {
        engine.requireOpen();
        for (URI endpoint : ringHolder.current().all()) {
            engine.protocol().requireReadable(endpoint, request);
        }
    }

    // Accessors for the engine's parts and state, which do not depend on this context.

    public Environment environment() {
        return engine.environment();
    }

    public ClientRuntime runtime() {
        return environment().runtime();
    }

    public Timer timer() {
        return environment().timer();
    }

    public ClientEvents events() {
        return environment().events();
    }

    public Settings settings() {
        return engine.settings();
    }

    public Connections connections() {
        return engine.connections();
    }

    /**
     * Returns an extra connection for a download, which must never carry a write (F24). Returns empty if one has failed
     * recently, or if the client could not tell that it hangs or reaches another cluster.
     *
     * @param slot below {@link Lanes#SLOTS}. Downloads with the same slot share a connection
     */
    public Optional<Connection> lane(URI target, int slot) {
        boolean canCheck = settings().replacesSilentConnections()
                && shared().clusterIdentity().known().id() != 0;
        return canCheck ? connections().lane(target, slot) : Optional.empty();
    }

    public StreamTargets streamTargets() {
        return engine.streamTargets();
    }

    public Engine.Checks health() {
        return engine.health();
    }

    public SharedParts shared() {
        return engine.shared();
    }

    /** Returns whether the client is still waiting for its first response, and may be loading classes (F11.1). */
    public boolean isColdStart() {
        return !shared().coldStart().isOver();
    }

    /**
     * Returns a future that completes when the client has looked up the addresses of its endpoints (F18.2), and has
     * asked the endpoints for their cluster ID (C10). A {@link Call} waits for this automatically, but a
     * {@link MessageStream} does not.
     */
    public CompletableFuture<Boolean> prepare() {
        Gate gate = shared().endpointPreparation().begin();
        // The user may set other endpoints during the wait, and those need their own preparation. So check again.
        return gate.isOpen()
                ? CompletableFuture.completedFuture(true)
                : gate.end().thenCompose(_ -> prepare());
    }

    /** Checks that the client is not closed. */
    public void requireOpen() {
        engine.requireOpen();
    }
}
