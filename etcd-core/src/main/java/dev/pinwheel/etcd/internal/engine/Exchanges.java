package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts an attempt's HTTP exchanges, and controls the current one. Thread-safe. */
final class Exchanges {
    private final CallContext context;
    private final Attempt attempt;
    private volatile @Nullable Exchange current;
    private volatile boolean isDiscarding;
    private volatile boolean isWithdrawn;
    // Like isWithdrawn, but also true while Exchange.withdraw() is running, because a withdrawn exchange can fail
    // before that method returns.
    private volatile boolean mayBeWithdrawn;

    Exchanges(CallContext context, Attempt attempt) {
        this.context = context;
        this.attempt = attempt;
    }

    /**
     * Starts an exchange. If this is the thread of a blocking call and the thread is still waiting, it runs the
     * exchange itself. Otherwise the transport's threads do. A correct transport never throws.
     */
    void send(HttpRequest request) {
        Optional<Caller> caller = context.caller();
        if (caller.isPresent()
                && !attempt.needsSocketOfProbes()
                && caller.get().accepts(() -> runOnThisThread(request))) {
            return;
        }
        // Clear the interrupt flag for a moment, because some HTTP stacks refuse to connect on an interrupted thread.
        boolean isInterrupted = Thread.interrupted();
        Futures.guard(() -> context.connections().transport().execute(request, attempt), attempt::onInternalError);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void runOnThisThread(HttpRequest request) {
        Transport transport = context.connections().transport();
        Futures.guard(() -> transport.executeOnCaller(request, attempt), attempt::onInternalError);
    }

    void onStart(Exchange started) {
        current = started;
    }

    /** Applies the action to the current exchange. Does nothing if the transport has not started one yet. */
    void withCurrent(Consumer<Exchange> action) {
        Exchange started = current;
        if (started != null) {
            action.accept(started);
        }
    }

    void cancel() {
        withCurrent(Exchange::cancel);
    }

    /**
     * Makes the attempt ignore the rest of the response. The transport can still deliver it if another thread has yet
     * to cancel the exchange, but an earlier part may have been dropped.
     */
    void discardResponse() {
        isDiscarding = true;
    }

    boolean isDiscarding() {
        return isDiscarding;
    }

    /** Keeps the request from being sent, if it is not too late. If this returns true, {@link #cancel} must follow. */
    boolean withdraw() {
        mayBeWithdrawn = true;
        // Never withdraw a follow-up request, because a server already received the original. Read the volatile field
        // first, so that this thread sees whether the exchange is one.
        Exchange started = current;
        isWithdrawn = isWithdrawn || (started != null && !attempt.isFollowUp() && started.withdraw());
        mayBeWithdrawn = isWithdrawn;
        return isWithdrawn;
    }

    boolean isWithdrawn() {
        return isWithdrawn;
    }

    boolean mayBeWithdrawn() {
        return mayBeWithdrawn;
    }
}
