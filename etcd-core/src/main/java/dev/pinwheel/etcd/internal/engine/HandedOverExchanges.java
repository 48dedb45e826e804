package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.runtime.Caller;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.HttpRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Keeps a thread that {@linkplain Handover#mayStarve may starve} out of the transport. Thread-safe. */
final class HandedOverExchanges extends Exchanges {
    private final AtomicInteger pendingSteps = new AtomicInteger(); // Handed over, but not finished yet.

    /**
     * Whether this is a blocking v2 call whose thread may not run the exchange. A platform thread then stands in for
     * it. An asynchronous exchange is no substitute: Apache would use a different client, and OkHttp one of the
     * transport's threads, which v2 users often make virtual.
     */
    private final boolean needsStandIn;

    HandedOverExchanges(CallContext context, Attempt attempt) {
        super(context, attempt);
        this.needsStandIn = !context.protocol().isV3()
                && context.caller().isEmpty()
                && context.callbacks() instanceof Caller
                && context.settings().callerRuns();
    }

    @Override
    void start(HttpRequest request, Runnable whenAccepted) {
        if (needsStandIn) {
            super.start(request, whenAccepted);
        } else {
            inTransport(() -> super.start(request, whenAccepted));
        }
    }

    @Override
    void send(HttpRequest request) {
        if (needsStandIn) {
            context.connections().handover().executeBlocking(() -> runOnThisThread(request));
        } else {
            super.send(request);
        }
    }

    @Override
    void withCurrent(Consumer<Exchange> action) {
        inTransport(() -> super.withCurrent(action));
    }

    @Override
    void cancel() {
        super.cancel();
        if (pendingSteps.get() > 0) {
            discardResponse(); // The cancellation was handed over.
        }
    }

    /** Runs a step that calls the transport. Hands it over if this thread has to, or if earlier steps are pending. */
    private void inTransport(Runnable step) {
        Handover handover = context.connections().handover();
        if (pendingSteps.get() == 0 && !handover.isRequired()) {
            step.run();
            return;
        }
        pendingSteps.incrementAndGet();
        handover.execute(() -> {
            Futures.guard(step, attempt::onInternalError);
            pendingSteps.decrementAndGet();
        });
    }
}
