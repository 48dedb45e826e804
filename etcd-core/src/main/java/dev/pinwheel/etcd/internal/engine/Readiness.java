package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.explain.ConnectionFailures;
import dev.pinwheel.etcd.internal.failover.BackOff;
import dev.pinwheel.etcd.internal.failover.FailoverPolicy;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Durations;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The calls that wait for etcd because of {@code waitForReady}. <b>After each pause one of them tries again, and all
 * others follow when one has got through</b> (F21). So a thousand waiting calls cost as few connections as one.
 *
 * <p>Chance decides which call tries, because a call may go on failing for a reason of its own. Thread-safe.
 */
public final class Readiness {
    /** Calls go on within half a second of etcd's return. */
    public static final Duration MAX_PAUSE = Duration.ofMillis(500);

    private static final BackOff PAUSES = BackOff.RECONNECTS.upTo(MAX_PAUSE);

    private record Waiter(Deadline deadline, EndpointFailure failure, CompletableFuture<Boolean> mayTry) {
        /** An attempt that the deadline cuts off would leave a write in doubt, and hide the real failure. */
        boolean hasTimeToTry() {
            Duration step = Duration.ofNanos(FailoverPolicy.MIN_STEP);
            return deadline.left()
                            .compareTo(Durations.min(step, deadline.allowed().dividedBy(4)))
                    >= 0;
        }
    }

    private final Environment environment;

    // The monitor guards the fields below. No call goes on while it is held.
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private int pauses; // Since the first of the waiters came; 0 while no pause runs.

    Readiness(Environment environment) {
        this.environment = environment;
    }

    /** Returns whether a failure can end without a change of the client's options, as when etcd restarts. */
    static boolean isRetryable(EndpointFailure failure) {
        if (failure instanceof EndpointFailure.NotSent unsent) {
            Kind kind = unsent.error().kind();
            return kind == Kind.TLS ? ConnectionFailures.isHandshakeClosed(unsent.error()) : kind != Kind.PROTOCOL;
        }
        if (failure instanceof EndpointFailure.Interrupted interrupted) {
            Kind kind = interrupted.error().kind();
            return kind == Kind.CONNECTION_LOST || kind == Kind.UNPROCESSED;
        }
        return !(failure instanceof EndpointFailure.Invalid);
    }

    /** Returns a future that completes when the call may try again. A call that ends before has to cancel it. */
    CompletableFuture<Boolean> waitAfter(EndpointFailure failure, Deadline deadline) {
        Waiter waiter = new Waiter(deadline, failure, new CompletableFuture<>());
        Futures.whenDone(waiter.mayTry(), (yes, cancelled) -> remove(waiter));
        if (add(waiter)) {
            pause(1);
        }
        return waiter.mayTry();
    }

    /** A call that had waited has reached etcd. */
    void onEtcdReady() {
        withTimeToTry().forEach(waiter -> waiter.mayTry().complete(true));
    }

    /** Returns why a call waits; empty if none does. */
    synchronized Optional<EndpointFailure> failure() {
        return waiters.stream().findFirst().map(Waiter::failure);
    }

    private void pause(int number) {
        environment.timer().after(PAUSES.randomPause(number, environment.random()), this::letOneTry);
    }

    private void letOneTry() {
        List<Waiter> ready = withTimeToTry();
        int next = nextPause();
        if (next != 0) {
            pause(next);
        }
        if (!ready.isEmpty()) {
            ready.get(environment.random().nextInt(ready.size())).mayTry().complete(true);
        }
    }

    /** Returns whether the first pause has to begin. */
    private synchronized boolean add(Waiter waiter) {
        waiters.add(waiter);
        boolean isFirst = pauses == 0;
        pauses = Math.max(pauses, 1);
        return isFirst;
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    private synchronized int nextPause() {
        pauses = waiters.isEmpty() ? 0 : pauses + 1;
        return pauses;
    }

    private synchronized List<Waiter> withTimeToTry() {
        return waiters.stream().filter(Waiter::hasTimeToTry).toList();
    }
}
