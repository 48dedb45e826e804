package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.CallOptions.Purpose;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.Rings;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.NoCredentials;
import dev.pinwheel.etcd.internal.protocol.Origin;
import dev.pinwheel.etcd.internal.protocol.RefusedLogin;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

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
    public void ask(URI endpoint, Request request, Optional<Deadline> deadline, Consumer<CallResult> then) {
        new Call(options(Purpose.PROBE, endpoint).until(deadline), request).start(then);
    }

    /** Sends a request with a timeout of its own. */
    public void askWithin(URI endpoint, Request request, Duration timeout, Consumer<CallResult> then) {
        CallOptions options = options(Purpose.PROBE, endpoint).within(timeout);
        new Call(options.withResponseTimeout(Duration.ZERO), request).start(then);
    }

    /** Sends a probe of the endpoint monitor over one connection. */
    public void check(Connection over, Request probe, boolean asUser, Duration timeout, Consumer<CallResult> then) {
        CallOptions options = options(asUser ? Purpose.CHECK_AS_USER : Purpose.CHECK, over.target());
        new Call(options.within(timeout).withResponseTimeout(Duration.ZERO), probe, Optional.of(over)).start(then);
    }

    /** Whether the client has received any response. Until then, it may still be loading classes (F11). */
    public boolean hasResponse() {
        return engine.shared().first().isReceived();
    }

    /** Sends a probe with credentials to a target of the ring. */
    void askAsUser(URI target, Request probe, Duration timeout, Consumer<CallResult> then) {
        CallOptions options = options(Purpose.IDENTITY, target).within(timeout);
        new Call(options.withResponseTimeout(Duration.ZERO), probe).start(then);
    }

    /** Asks a target of the ring where it belongs. The result is empty if it has not answered. */
    public void askOrigin(URI target, Request probe, Duration timeout, Consumer<Optional<Origin>> then) {
        askAsUser(target, probe, timeout, result -> {
            if (result instanceof Response response) {
                then.accept(Optional.of(engine.protocol().origin(response)));
            } else {
                boolean hasAnswered = result instanceof RefusedLogin || result instanceof NoCredentials;
                then.accept(hasAnswered ? Optional.of(Origin.UNKNOWN) : Optional.empty());
            }
        });
    }

    private CallOptions options(Purpose purpose, URI endpoint) {
        return CallOptions.of(engine).to(purpose, new Rings(EndpointRing.of(endpoint)));
    }
}
