package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.Health.Use;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.OrderedSet;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.spi.Exchange;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.TransportException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds out that a connection is dead, because a NAT has forgotten it or the member behind a balancer hangs (F19).
 * Thread-safe.
 *
 * <p>While something is expected, the check listens, and then sends a probe that needs neither a quorum nor a disk. If
 * nothing arrives, later requests take a new connection. Those that wait stay until the new one has responded, because
 * the silence may be that of the server or of this process. The steps run on the timer's thread.
 */
final class SilenceCheck {
    private static final Duration QUIET_STREAM = Duration.ofMillis(1500);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    private final Connections connections;
    private final Connection connection;
    private final Timer timer;
    private final FirstResponse first;
    private final Duration firstWait; // Zero turns the check off.
    private final Set<Waiter> waiters = new OrderedSet<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile boolean hasArrived; // Since the check began to listen.
    private volatile boolean hasEverArrived;
    private volatile boolean isGivenUp;

    /** What waits for a response. */
    enum Waiting {
        CALL,
        /** Sending it may take so long that the probe has to wait. */
        LARGE_CALL,
        OPEN_STREAM
    }

    /** Not a record, because two of them are never equal. */
    private final class Waiter implements Use {
        private final Waiting what;
        private final Runnable whenDead;

        Waiter(Waiting what, Runnable whenDead) {
            this.what = what;
            this.whenDead = whenDead;
        }

        @Override
        public void end() {
            waiters.remove(this);
        }
    }

    SilenceCheck(Connections connections, Connection connection, Timer timer, FirstResponse first, Duration firstWait) {
        this.connections = connections;
        this.connection = connection;
        this.timer = timer;
        this.first = first;
        this.firstWait = firstWait;
    }

    /** A part of a response has arrived. */
    void arrived() {
        if (!hasArrived) { // A read costs less than a write when many threads do it.
            hasArrived = true;
            hasEverArrived = true;
        }
    }

    /**
     * Checks the connection until the use ends.
     *
     * @param whenDead runs if the connection is silent while a new one responds
     */
    Use waits(Waiting what, Runnable whenDead) {
        if (firstWait.isZero()) {
            return Use.ENDED;
        }
        Waiter waiter = new Waiter(what, whenDead);
        waiters.add(waiter);
        checkOnce();
        return waiter;
    }

    /** Checks the connection, for example because a request has ended without a response. */
    void checkOnce() {
        if (!firstWait.isZero() && isRunning.compareAndSet(false, true)) {
            listen();
        }
    }

    /** Whether the connection was silent while a new one responded. */
    boolean isGivenUp() {
        return isGivenUp;
    }

    private void listen() {
        hasArrived = false;
        boolean isQuiet = !waiters.isEmpty() && waiters.stream().allMatch(one -> one.what == Waiting.OPEN_STREAM);
        boolean isLonger = isQuiet && QUIET_STREAM.compareTo(firstWait) > 0;
        unlessArrived(isLonger ? QUIET_STREAM : firstWait, isQuiet ? this::probeForStreams : this::probe);
    }

    private void probeForStreams() {
        if (waiters.isEmpty()) {
            end();
        } else {
            probe();
        }
    }

    private void probe() {
        boolean isBusy = (!first.isReceived() && connection.limits().isEarly())
                || waiters.stream().anyMatch(one -> one.what == Waiting.LARGE_CALL);
        Duration timeout = connection.limits().silence(isBusy);
        awaitProbe(timeout);
        connections.execute(connection.localProbe(), new AnyResponse(timeout), Optional.empty(), Futures::log);
    }

    /** Waits in short steps, so that the next check can begin soon after the probe is answered. */
    private void awaitProbe(Duration left) {
        Duration unit = connection.limits().unit();
        if (left.compareTo(unit) > 0) {
            unlessArrived(unit, () -> awaitProbe(left.minus(unit)));
        } else {
            unlessArrived(left, this::replace);
        }
    }

    private void replace() {
        connections.replace(connection);
        awaitSuccessor();
    }

    private void awaitSuccessor() {
        SilenceCheck next = connections.to(connection.target()).silence();
        if (waiters.isEmpty()) {
            end();
        } else if (next.hasEverArrived) {
            isGivenUp = true;
            waiters.forEach(waiter -> waiter.whenDead.run());
            end();
        } else {
            if (next.isRunning.compareAndSet(false, true)) {
                next.probe();
            }
            unlessArrived(LOOK_AGAIN, this::awaitSuccessor);
        }
    }

    private void unlessArrived(Duration time, Runnable step) {
        timer.after(time, () -> {
            if (hasArrived) {
                end();
            } else {
                Futures.guard(step, thrown -> {
                    isRunning.set(false); // The next request that waits begins another check.
                    Futures.log(thrown);
                });
            }
        });
    }

    private void end() {
        isRunning.set(false);
        if (!waiters.isEmpty()) {
            checkOnce();
        }
    }

    /** Waits for a response of any kind: a refusal, too, shows that the connection works. */
    private final class AnyResponse implements ResponseListener {
        private final Duration timeout;
        private volatile Timer.Task cancellation = Timer.Task.NEVER;

        AnyResponse(Duration timeout) {
            this.timeout = timeout;
        }

        @Override
        public void onStart(Exchange exchange) {
            cancellation = timer.after(timeout, exchange::cancel);
            exchange.request(Long.MAX_VALUE);
        }

        @Override
        public void onHeaders(ResponseHead head) {
            arrived();
        }

        @Override
        public void onData(ByteBuffer chunk) {}

        @Override
        public void onComplete() {
            cancellation.cancel();
        }

        @Override
        public void onFailure(TransportException failure) {
            cancellation.cancel(); // Nothing has arrived, which the check notices.
        }
    }
}
