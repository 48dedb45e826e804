package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.runtime.Durations.max;
import static dev.pinwheel.etcd.internal.runtime.Durations.min;

import dev.pinwheel.etcd.internal.engine.CallOptions.Purpose;
import dev.pinwheel.etcd.internal.engine.Health.Finding;
import dev.pinwheel.etcd.internal.engine.Health.Waiting;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.Evidence;
import dev.pinwheel.etcd.internal.failover.Moment;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.Timer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Ends an attempt that waits too long for its response, or for a target that the monitor has found useless. One limit
 * covers all exchanges of the attempt. Thread-safe.
 *
 * <p>The default response timeout of v3 yields to the {@link Evidence}: it grows with the target's usual time and with
 * uploads, and does not end an attempt that has nowhere better to go (F11, F20).
 */
final class AttemptTimeout {
    /** A request with more bytes counts as an upload. */
    static final int LARGE_REQUEST = 16 * 1024;

    private static final Duration MAX_HAND_OVER = Duration.ofSeconds(10);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);
    private static final Duration WITHOUT_DEADLINE = Duration.ofSeconds(10);

    /** Without evidence, an attempt keeps its place for this time, however small its share of the deadline is (F15). */
    private static final Duration MIN_SHARE = Duration.ofSeconds(2);

    /** A login's attempt that begins later than this is never taken for lost, so a slow one is repeated only once. */
    private static final Duration FIRST_TRY_OF_LOGIN = Duration.ofSeconds(5);

    /** The monitor's usual steps would take more than a share below this. */
    private static final Duration HURRIED_SHARE = Duration.ofSeconds(1);

    private static final int STEPS_PER_SHARE = 4;

    private final CallOptions options;
    private final FirstResponse first;
    private final Connection connection;
    private final CallKind kind;
    private final boolean mayMove;
    private final boolean waitsForUploads; // A small request that can go elsewhere does not.
    private final long termBefore;
    private final Duration configured;
    private final Duration share;
    private final Duration step; // Of the monitor, if the call is in a hurry; otherwise zero.
    private final Consumer<Abort> abort;
    private final long startedAt;

    private volatile long progressedAt;
    private volatile Duration handOver = Duration.ZERO; // How long the request was on its way to the transport.
    private volatile boolean isHandedOver;
    private volatile boolean hasHead;
    private volatile boolean isStopped;
    private volatile boolean hasBetterWay;
    private volatile Timer.Task check = Timer.Task.NEVER;
    private volatile long checkAt;
    private volatile Health.Use waiting = Health.Use.ENDED;
    private volatile Duration waited = Duration.ZERO;

    // Only the timer's thread uses the fields below.
    private long reportedWait; // When it began.
    private Duration uploadTime = Duration.ZERO;
    private boolean wasCheckLate;
    private long firstTerm;
    private OptionalLong loginSeenAt = OptionalLong.empty(); // When a check last found a login under way.

    /**
     * A timeout that begins now.
     *
     * @param mayMove whether another target can get the request
     * @param alternatives how many other endpoints need their part of the deadline (F15)
     */
    AttemptTimeout(
            CallOptions options,
            Connection connection,
            Request request,
            boolean mayMove,
            int alternatives,
            Consumer<Abort> abort) {
        Optional<Deadline> deadline = options.deadline();
        this.options = options;
        this.first = options.shared().first();
        this.connection = connection;
        this.kind = request.kind();
        this.mayMove = mayMove;
        this.waitsForUploads = !mayMove || request.callBytes() > LARGE_REQUEST;
        this.termBefore = options.shared().identity().term();
        this.configured = options.responseTimeout();
        this.share = alternatives > 0 && deadline.isPresent() ? deadline.get().share(alternatives + 1) : Duration.ZERO;
        boolean isHurried = !share.isZero() && share.compareTo(HURRIED_SHARE) < 0 && isCompared();
        this.step = isHurried ? Duration.ofNanos(share.toNanos() / STEPS_PER_SHARE) : Duration.ZERO;
        this.abort = abort;
        this.startedAt = options.runtime().nanoTime();
        this.progressedAt = startedAt;
        this.reportedWait = startedAt - 1;
    }

    /** Begins to wait for the head of a response. */
    void start() {
        Duration next = shorter(shorter(configured, share), probeAfter());
        if (!next.isZero()) {
            checkAfter(next, startedAt);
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
        hasHead = status / 100 != 3;
        waiting.end();
    }

    /** A part of a response has arrived. */
    void progressed(long now) {
        progressedAt = now;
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

    /** Returns when the last part of a response arrived. */
    long progressedAt() {
        return progressedAt;
    }

    /** Returns how long ago the attempt began. */
    Duration elapsed() {
        return Duration.ofNanos(options.runtime().nanoTime() - startedAt);
    }

    /** Returns for how long the attempt was allowed to wait when its time ran out. */
    Duration waited() {
        return waited;
    }

    /** Whether a new connection, or a target that the call has tried before, works while this one does not. */
    boolean hasBetterWay() {
        return hasBetterWay;
    }

    private void check() {
        if (isStopped) {
            return;
        }
        long time = options.runtime().nanoTime();
        // After a pause of the process, the response may wait in the socket.
        wasCheckLate = !wasCheckLate && options.settings().isTimeoutFlexible() && Evidence.isPause(time - checkAt);
        if (wasCheckLate) {
            checkAfter(LOOK_AGAIN, time);
            return;
        }
        // The limit becomes shorter when the first response arrives, and the body may begin and pause at any time.
        Duration atMost = shorter(shorter(configured, probeAfter()), WITHOUT_DEADLINE);
        Moment now = new Moment(time, isFlexible() ? shorter(atMost, LOOK_AGAIN) : atMost);
        boolean isInBody = hasHead; // The head may arrive during this check.
        long since = isInBody ? progressedAt : startedAt;
        reportWait(since, now);
        if (waitsForUploads) {
            uploadTime = max(uploadTime, connection.evidence().uploadTime());
        }
        if (options.authorization().filter(Authorization::isLoggingIn).isPresent()) {
            loginSeenAt = OptionalLong.of(time);
        }
        if (isWatchedWrite() && hasNewTerm(now)) {
            abort.accept(Abort.NEW_TERM);
        } else if (isInBody ? isBodyOverdue(since, now) : isHeadOverdue(now) && !hasHead) {
            hasBetterWay = hasBetterWay || isLostLogin();
            abort.accept(isInBody ? Abort.BODY_STALLED : Abort.RESPONSE_TIMEOUT);
        } else {
            checkAfter(now.untilNext(), time);
        }
    }

    private boolean isBodyOverdue(long since, Moment now) {
        return !configured.isZero() && isOverdue(flexible(configured), since, now);
    }

    private boolean isHeadOverdue(Moment now) {
        Duration least = isCompared() && !share.isZero() ? max(share, MIN_SHARE).plus(uploadTime) : share;
        Duration allowed = first.allowed(flexible(configured), least, startedAt);
        Duration before = isHandedOver ? handOver : elapsed();
        return !allowed.isZero()
                && isOverdue(allowed, startedAt + min(before, MAX_HAND_OVER).toNanos(), now);
    }

    private boolean isOverdue(Duration allowed, long since, Moment now) {
        if (!now.hasPassed(Timer.nanos(allowed), since)) {
            waited = Duration.ZERO;
            return false;
        }
        waited = waited.isZero()
                ? allowed
                : Duration.ofNanos(now.nanoTime() - since).truncatedTo(ChronoUnit.MILLIS);
        return !(isFlexible() && isWorthWaiting(now));
    }

    private Duration flexible(Duration limit) {
        return isFlexible() ? max(limit, connection.evidence().timeForCall()).plus(uploadTime) : limit;
    }

    /** A login costs the member much work, which goes on if the client gives up. */
    private boolean isWorthWaiting(Moment now) {
        Duration inAll = options.deadline()
                .map(deadline -> Duration.ofNanos(deadline.endsAt() - startedAt))
                .orElse(WITHOUT_DEADLINE);
        if (isWatchedWrite()) {
            boolean isRepeated = kind == CallKind.EXACTLY_ONCE || !share.isZero(); // That gets the other half.
            // An election before the first probe may have been before the write, or may have dropped it.
            long term = connection.evidence().termAfter(startedAt, now);
            boolean mayBeSameTerm = term == 0 ? isProbeDelayedByLogin(now) : termBefore == 0 || termBefore == term;
            return mayBeSameTerm && hasTime(inAll, isRepeated, now);
        }
        boolean isLastRead = options.purpose() == Purpose.CLUSTER && !kind.isWrite() && !mayMove;
        return (isLastRead || (options.purpose() == Purpose.LOGIN && !isLostLogin())) && hasTime(inAll, false, now);
    }

    /** The probe for the term needs a token, and then the time of a call (F20.2). */
    private boolean isProbeDelayedByLogin(Moment now) {
        return loginSeenAt.isPresent()
                && !now.hasPassed(connection.evidence().timeForCall().toNanos(), loginSeenAt.getAsLong());
    }

    private boolean hasTime(Duration inAll, boolean isHalved, Moment now) {
        return (options.deadline().isPresent() && !isHalved)
                || !now.hasPassed(inAll.toNanos() / (isHalved ? 2 : 1), startedAt);
    }

    /** The logins of others would delay the probes, too. A proxy may have lost this one, or its connection (F11.7). */
    private boolean isLostLogin() {
        if (options.purpose() != Purpose.LOGIN || !isFlexible()) {
            return false;
        }
        Deadline deadline = options.deadline().orElseThrow();
        Duration before = deadline.allowed().minusNanos(deadline.endsAt() - startedAt);
        return before.compareTo(FIRST_TRY_OF_LOGIN) < 0 && connection.evidence().hasOvertaken(startedAt);
    }

    /** The member would have applied the write before anything of a newer term. */
    private boolean hasNewTerm(Moment now) {
        long term = connection.evidence().termAfter(startedAt, now);
        firstTerm = firstTerm == 0 ? term : firstTerm;
        return term > firstTerm;
    }

    /** Lets the monitor check the target. A pause of the body counts as a new wait. */
    private void reportWait(long since, Moment now) {
        if (since == reportedWait || options.isCheck()) {
            return;
        }
        waiting.end();
        if (probeAfter().isZero() || !now.hasPassed(Timer.nanos(probeAfter()), since)) {
            return;
        }
        reportedWait = since;
        Waiting what = switch (options.purpose()) {
            case CLUSTER -> isWatchedWrite() ? Waiting.WRITE : Waiting.CALL;
            case LOGIN -> Waiting.LOGIN;
            case MEMBERS, ANY_SERVER, PROBE, IDENTITY, CHECK, CHECK_AS_USER -> Waiting.OTHER;
        };
        waiting = options.health().monitor().waits(connection, what, step, this::found);
        if (isStopped) {
            waiting.end();
        }
    }

    private void found(Finding finding) {
        // A login gets the default timeout in any case, because the logins of others can make a member look stopped.
        boolean hasWaited = isFlexible() ? !waited.isZero() : elapsed().compareTo(MIN_SHARE) >= 0;
        boolean mayLeave = options.purpose() == Purpose.CLUSTER || (options.purpose() == Purpose.LOGIN && hasWaited);
        if (finding == Finding.DEAD_CONNECTION) {
            hasBetterWay = true;
            // A write gains nothing by giving up, unless nothing else would end it.
            if (kind.isRepeatable()
                    || (configured.isZero() && options.deadline().isEmpty())) {
                abort.accept(Abort.DEAD_CONNECTION);
            }
        } else if (mayLeave && mayMove && (finding != Finding.SLOWER || !step.isZero())) {
            abort.accept(Abort.SUSPECT);
        } else if (mayLeave && finding == Finding.OTHER_IS_HEALTHY && kind.isRepeatable() && isFlexible()) {
            hasBetterWay = true;
            abort.accept(Abort.SUSPECT);
        }
    }

    private boolean isFlexible() {
        return options.hasFlexibleTimeout();
    }

    private boolean isWatchedWrite() {
        return kind.isWrite() && !kind.isLocal() && !hasHead && options.purpose() == Purpose.CLUSTER && isFlexible();
    }

    /** Whether the monitor compares the target with others, so that a share of the deadline need not end the wait. */
    private boolean isCompared() {
        return options.settings().probes().hasLivenessProbes() && options.purpose() == Purpose.CLUSTER;
    }

    private Duration probeAfter() {
        Duration usual = options.settings().probes().livenessAfter();
        return step.isZero() ? usual : min(usual, step.plus(step));
    }

    /** Returns the shorter of two limits, of which zero stands for none. */
    private static Duration shorter(Duration one, Duration other) {
        return one.isZero() || other.isZero() ? max(one, other) : min(one, other);
    }

    private void checkAfter(Duration delay, long now) {
        checkAt = now + Timer.nanos(delay);
        check = options.timer().after(delay, this::check);
        if (isStopped) {
            check.cancel();
        }
    }
}
