package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.engine.SilenceCheck.Waiting;
import dev.pinwheel.etcd.internal.engine.SlowWrite.Prospect;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Ends an attempt that waits too long for its response, and lets its endpoint and its connection be checked meanwhile.
 * Thread-safe.
 *
 * <p>One limit covers all exchanges of the attempt.
 */
final class AttemptTimeout {
    private static final Duration MAX_HAND_OVER = Duration.ofSeconds(10);
    private static final int LARGE_REQUEST = 16 * 1024;

    private final CallOptions options;
    private final FirstResponse first;
    private final Connection connection;
    private final Request request;
    private final int alternatives;
    private final long termBefore;
    private final Duration configured;
    private final Duration share;
    private final Consumer<Abort> abort;
    private final long startedAt;

    private volatile long progressedAt;
    private volatile Duration handOver = Duration.ZERO; // How long the request was on its way to the transport.
    private volatile boolean isHandedOver;
    private volatile boolean hasHead;
    private volatile boolean isStopped;
    private volatile Timer.Task check = Timer.Task.NEVER;
    private volatile Health.Use waiting = Health.Use.ENDED;
    private volatile Duration waitedLonger = Duration.ZERO;

    // Only the timer's thread uses the fields below.
    private boolean isWaitReported;
    private long reportedPause; // When it began.
    private Optional<SlowWrite> write = Optional.empty();

    /** A timeout that begins now. It leaves their part of the deadline to the alternatives, the other endpoints. */
    AttemptTimeout(
            CallOptions options,
            FirstResponse first,
            Connection connection,
            Request request,
            int alternatives,
            Consumer<Abort> abort) {
        Optional<Deadline> deadline = options.deadline();
        this.options = options;
        this.first = first;
        this.connection = connection;
        this.request = request;
        this.alternatives = alternatives;
        this.termBefore = options.membership().term();
        this.configured = options.responseTimeout();
        this.share = alternatives > 0 && deadline.isPresent() ? deadline.get().share(alternatives + 1) : Duration.ZERO;
        this.abort = abort;
        this.startedAt = options.runtime().nanoTime();
        this.progressedAt = startedAt;
        this.reportedPause = startedAt - 1;
    }

    /** Begins to wait for the head of a response. */
    void start() {
        Duration probeAfter = probeAfter();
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
        progressedAt = options.runtime().nanoTime();
    }

    void stop() {
        isStopped = true;
        check.cancel();
        waiting.end();
    }

    /** Returns when the attempt began, by the runtime's clock. */
    long startedAt() {
        return startedAt;
    }

    /** Returns how long ago the attempt began. */
    Duration elapsed() {
        return Duration.ofNanos(options.runtime().nanoTime() - startedAt);
    }

    /** Returns how long the attempt may wait for the head of its response, once the transport has the request. */
    private Duration allowed() {
        return first.allowed(configured, share, startedAt);
    }

    /** Returns for how long the attempt was allowed to wait when its time ran out. */
    Duration waited() {
        return waitedLonger.isZero() ? allowed() : waitedLonger;
    }

    private Duration left() {
        Duration before = isHandedOver ? handOver : elapsed();
        return allowed().minus(elapsed()).plus(before.compareTo(MAX_HAND_OVER) < 0 ? before : MAX_HAND_OVER);
    }

    private boolean isLimited() {
        return !configured.isZero() || !share.isZero();
    }

    /** Returns when to look again: {@link #allowed} becomes shorter when the first response arrives. */
    private Duration untilNextCheck(Duration left) {
        boolean isFinal = configured.isZero() || first.isReceived() || left.compareTo(configured) < 0;
        return isFinal ? left : configured;
    }

    private void check() {
        if (isStopped) {
            return;
        }
        if (!hasHead) {
            checkHead();
        } else {
            checkBody();
        }
    }

    private void checkBody() {
        long since = progressedAt;
        Duration pause = Duration.ofNanos(options.runtime().nanoTime() - since);
        if (!configured.isZero() && pause.compareTo(configured) >= 0) {
            abort.accept(Abort.BODY_STALLED);
        } else if (probesPauses()) {
            Duration next = checkPause(since, pause);
            checkAfter(configured.isZero() ? next : shorter(next, configured.minus(pause)));
        } else if (!configured.isZero()) {
            checkAfter(configured.minus(pause));
        }
    }

    /** Treats a pause of the body as a wait for the head. Returns when to look again. */
    private Duration checkPause(long since, Duration pause) {
        if (since != reportedPause) {
            waiting.end();
            if (pause.compareTo(probeAfter()) < 0) {
                return probeAfter().minus(pause);
            }
            reportedPause = since;
            reportWait();
        }
        return probeAfter();
    }

    private boolean probesPauses() {
        return !probeAfter().isZero();
    }

    private Duration probeAfter() {
        return options.settings().probes().livenessAfter();
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private void checkHead() {
        Duration left = isLimited() ? left() : Duration.ZERO;
        boolean isOver = isLimited() && (left.isZero() || left.isNegative());
        if (!isOver && !isWaitReported) {
            reportWait();
        }
        Prospect prospect = write.map(SlowWrite::look).orElse(Prospect.UNKNOWN);
        if (prospect == Prospect.NEW_TERM) {
            abort.accept(Abort.NEW_TERM);
        } else if (isOver && prospect == Prospect.GOOD) {
            waitedLonger = elapsed().plus(TermCheck.INTERVAL).truncatedTo(ChronoUnit.MILLIS);
            checkAfter(TermCheck.INTERVAL);
        } else if (isOver) {
            abort.accept(Abort.RESPONSE_TIMEOUT);
        } else if (isLimited() || probesPauses()) {
            Duration next = isLimited() ? untilNextCheck(left) : probeAfter();
            next = probesPauses() ? shorter(next, probeAfter()) : next; // The body may begin and pause meanwhile.
            checkAfter(write.isPresent() ? shorter(next, TermCheck.INTERVAL) : next);
        }
    }

    private void reportWait() {
        isWaitReported = true;
        write = SlowWrite.of(options, connection, request.kind(), startedAt, termBefore, alternatives);
        Health.Use ofEndpoint = options.monitor()
                .map(monitor -> monitor.callWaits(connection.target(), () -> abort.accept(Abort.SUSPECT)))
                .orElse(Health.Use.ENDED);
        Waiting what = request.callBytes() > LARGE_REQUEST ? Waiting.LARGE_CALL : Waiting.CALL;
        waiting = ofEndpoint.and(connection.silence().waits(what, () -> {
            if (request.kind().isRepeatable()) { // Any other gains nothing by giving up.
                abort.accept(Abort.DEAD_CONNECTION);
            }
        }));
        if ((hasHead && !probesPauses()) || isStopped) {
            waiting.end();
        }
    }

    private void checkAfter(Duration delay) {
        check = options.timer().after(delay, this::check);
        if (isStopped) {
            check.cancel();
        }
    }
}
