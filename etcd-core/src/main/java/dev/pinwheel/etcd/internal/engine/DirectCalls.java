package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.CallOptions.Purpose;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the client's own requests to one given endpoint, without credentials unless a method says so. They need no
 * permit, their responses never change the ring, and the endpoint monitor ignores them. Thread-safe.
 */
public record DirectCalls(Engine engine) {
    /** Sends over the same connections as calls with these options. */
    public DirectCalls(CallOptions options) {
        this(options.engine());
    }

    /** Sends a request with the client's response timeout. */
    public CompletableFuture<CallResult> ask(URI endpoint, Request request, Optional<Deadline> deadline) {
        return new Call(options(Purpose.PROBE, endpoint).until(deadline), request).start();
    }

    /** Sends a request with a timeout of its own. The purpose says whether it has credentials. */
    public CompletableFuture<CallResult> askWithin(Purpose purpose, URI target, Request request, Duration timeout) {
        return new Call(options(purpose, target).within(timeout, Duration.ZERO), request).start();
    }

    /** Sends a probe of the endpoint monitor over one connection. */
    public CompletableFuture<CallResult> check(Connection over, Request probe, boolean asUser, Duration timeout) {
        CallOptions options = options(asUser ? Purpose.CHECK_AS_USER : Purpose.CHECK, over.target());
        return new Call(options.within(timeout, Duration.ZERO), probe, Optional.of(over)).start();
    }

    private CallOptions options(Purpose purpose, URI endpoint) {
        return CallOptions.of(engine).to(purpose, new Rings(EndpointRing.of(endpoint)));
    }
}
