package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.Attempt.Abort;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Ends an attempt that waits too long for its response, and tells the endpoint monitor about the wait. Thread-safe.
 *
 * <p>One limit covers all exchanges of the attempt.
 */
final class AttemptTimeout {
    private static final Duration LONGEST_HAND_OVER = Duration.ofSeconds(10);

    private final CallOptions options;
    private final FirstResponse first;
    private final URI endpoint;
    private final Duration usual;
    private final Duration share;
    private final Consumer<Abort> abort;
    private final long startedAt = System.nanoTime();

    private volatile long progressedAt = startedAt;
    private volatile Duration handOver = Duration.ZERO; // How long the request was on its way to the transport.
    private volatile boolean isHandedOver;
    private volatile boolean hasHead;
    private volatile boolean isStopped;
    private volatile Timer.Task check = Timer.Task.NEVER;
    private volatile EndpointMonitor.Use waiting = EndpointMonitor.Use.ENDED;

    /** A timeout that begins now. It leaves their part of the deadline to the alternatives, the other endpoints. */
    AttemptTimeout(CallOptions options, URI endpoint, int alternatives, Consumer<Abort> abort) {
        Optional<Deadline> deadline = options.deadline();
        this.options = options;
        this.first = options.engine().shared().first();
        this.endpoint = endpoint;
        this.usual = options.responseTimeout();
        this.share = alternatives > 0 && deadline.isPresent() ? deadline.get().share(alternatives + 1) : Duration.ZERO;
        this.abort = abort;
    }

    /** Begins to wait for the head of a response. */
    void start() {

        Duration probeAfter =
                options.monitor().map(EndpointMonitor::livenessProbeAfter).orElse(Duration.ZERO);
        if (isLimited()) {
            Duration next = untilNextCheck(left());
            boolean isProbedFirst = !probeAfter.isZero() && probeAfter.compareTo(next) < 0;
            checkAfter(isProbedFirst ? probeAfter : next);
        } else if (!probeAfter.isZero()) {
            checkAfter(probeAfter);
        }
    }

    /** The transport has the request. Among thousands of virtual threads, the caller's may have to wait for that. */
    void handedOver() {
        if (!isHandedOver) {
            handOver = elapsed();
            isHandedOver = true;
        }
    }

    /**
     * The head of a response has arrived. Only the pauses of its body are limited, unless its status (3xx) says that
     * the wait goes on.
     */
    void headArrived(int status) {
        progressed();
        hasHead = status / 100 != 3;
        waiting.end();
    }

    /** A part of a response has arrived. */
    void progressed() {
        progressedAt = System.nanoTime();
    }

    void stop() {
        isStopped = true;
        check.cancel();
        waiting.end();
    }

    /** Returns when the attempt began, by {@link System#nanoTime}. */
    long startedAt() {
        return startedAt;
    }

    /** Returns how long ago the attempt began. */
    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }

    /** Returns how long the attempt may wait for the head of its response, once the transport has the request. */
    Duration allowed() {
        return first.allowed(usual, share, startedAt);
    }

    private Duration left() {
        Duration before = isHandedOver ? handOver : elapsed();
        return allowed().minus(elapsed()).plus(before.compareTo(LONGEST_HAND_OVER) < 0 ? before : LONGEST_HAND_OVER);
    }

    private boolean isLimited() {
        return !usual.isZero() || !share.isZero();
    }

    /** Returns when to look again: {@link #allowed} becomes shorter when the first response arrives. */
    private Duration untilNextCheck(Duration left) {
        boolean isFinal = usual.isZero() || first.isReceived() || left.compareTo(usual) < 0;
        return isFinal ? left : usual;
    }

    private void check() {
        if (isStopped) {
            return;
        }
        if (!hasHead) {
            checkHead();
        } else if (!usual.isZero()) {
            long left = Timer.nanos(usual) - (System.nanoTime() - progressedAt);
            if (left <= 0) {
                abort.accept(Abort.BODY_STALLED);
            } else {
                checkAfter(Duration.ofNanos(left));
            }
        }
    }

    private void checkHead() {
        Duration left = isLimited() ? left() : Duration.ZERO;
        if (isLimited() && (left.isZero() || left.isNegative())) {
            abort.accept(Abort.RESPONSE_TIMEOUT);
            return;
        }
        waiting.end();
        options.monitor()
                .ifPresent(monitor -> waiting = monitor.callWaits(endpoint, () -> abort.accept(Abort.SUSPECT)));
        if (hasHead || isStopped) {
            waiting.end();
        }
        if (isLimited()) {
            checkAfter(untilNextCheck(left));
        }
    }

    private void checkAfter(Duration delay) {
        check = options.engine().timer().after(delay, this::check);
        if (isStopped) {
            check.cancel();
        }
    }
}
