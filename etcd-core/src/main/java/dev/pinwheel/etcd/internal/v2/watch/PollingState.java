package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Ended;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Opening;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Purpose;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Reading;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Waiting;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * What a watch knows, and what it does next. The package description explains why no change is lost.
 *
 * <p>Pure and immutable. {@link PollingWatch} does what the {@link #phase()} says, passes the result to {@code after},
 * and goes on with the new state. It drops the results of exchanges that it has ended.
 *
 * @param clusterId the cluster that the indexes belong to; empty until the first response
 * @param next the smallest index that the watch has not decided: {@code w} in the package description
 * @param searched the last index that the last silent poll has covered; 0 if there was none since {@code next} has
 *     changed
 * @param failures the attempts that have failed in a row
 */
record PollingState(
        Scope scope, OnGap onGap, String clusterId, long next, long searched, Phase phase, FailureCount failures) {
    /** How long a poll may be open after a failure: something may be ending connections that are silent for long. */
    private static final Duration POLL_TIME_AFTER_FAILURE = Duration.ofSeconds(10);

    /** The number of undecided changes at which a watch hurries, as members remember 1,000. */
    private static final long URGENT_BACKLOG = 600;

    private static final long MAX_INDEX = 999_999_999_999_999_999L;

    /** A watch that has done nothing yet. */
    static PollingState of(Scope scope, WatchOptions options) {
        Phase first = options.start().isPresent() ? Opening.at(Target.SAME_ENDPOINT) : new Reading(Purpose.START);
        WatchPosition start = options.start().orElse(new WatchPosition(ApiVersion.V2, "", 0));
        return new PollingState(
                scope, options.onGap(), start.clusterId(), start.revision() + 1, 0, first, FailureCount.NONE);
    }

    /**
     * Whether a watch can begin after this index. Servers send 0 with errors that they found before they read the
     * store. Others than these would break the watch's arithmetic.
     */
    static boolean isIndex(long index) {
        return index > 0 && index <= MAX_INDEX;
    }

    /**
     * How long the open poll may last, counted from its head. With a password, a failure does not shorten it: the first
     * watches that return would poll again while the last ones still wait for retry permits, and overload the member.
     */
    Duration pollTime(boolean hasPassword) {
        if (((Waiting) phase).head().index() - next >= URGENT_BACKLOG) {
            return ChangeRate.MIN_POLL_TIME;
        }
        return failures.count() > 0 && !hasPassword ? POLL_TIME_AFTER_FAILURE : ChangeRate.MAX_POLL_TIME;
    }

    /** Whether the read of this phase needs everything below the key, too. */
    boolean readsTree() {
        OnGap needing = ((Reading) phase).purpose() == Purpose.START ? OnGap.RESYNC_WITH_DIFFERENCES : OnGap.RESYNC;
        return scope.isRecursive() && onGap.compareTo(needing) >= 0;
    }

    /** How far the watch has come. */
    WatchPosition position() {
        return new WatchPosition(ApiVersion.V2, clusterId, next - 1);
    }

    /**
     * Whether the store has changed so often since the open poll began that the watch has to begin the next one, before
     * the members forget the changes that it has not decided.
     */
    boolean isOvertaken(long index, Duration now) {
        return phase instanceof Waiting waiting
                && index - waiting.head().index() >= ChangeRate.CHANGES
                && now.minus(waiting.head().at()).compareTo(ChangeRate.MIN_POLL_TIME) >= 0;
    }

    /** The head of the poll's response has arrived. */
    PollingStep after(PollHead head) {
        Opening opening = (Opening) phase;
        if (!isIndex(head.index())) {
            return PollingStep.to(failed(Opening.at(Target.ANOTHER_ENDPOINT)));
        }
        if (isForeign(head.clusterId())) {
            return PollingStep.to(in(new Reading(Purpose.OTHER_CLUSTER)));
        }
        if (head.index() < next - 1 && !opening.acceptsLowIndex()) {
            return PollingStep.to(in(new Reading(Purpose.LOW_INDEX)));
        }
        String id = clusterId.isEmpty() ? head.clusterId() : clusterId;
        return PollingStep.to(
                new PollingState(scope, onGap, id, next, searched, new Waiting(head), failures.afterHead()));
    }

    /** The poll has ended. */
    PollingStep after(PollEnd end) {
        if (end instanceof PollEnd.Event event) {
            return afterEvent(event, ((Waiting) phase).head());
        }
        if (end instanceof PollEnd.Empty empty) {
            return PollingStep.to(afterEmptyResponse(empty.at()));
        }
        if (end instanceof PollEnd.TimeUp timeUp) {
            return PollingStep.to(afterSilence(timeUp.at()));
        }
        if (end instanceof PollEnd.HeadTimeout late) {
            return PollingStep.to(with(Opening.at(Target.ANOTHER_ENDPOINT), failures.afterHeadTimeout(late.timeout())));
        }
        if (end instanceof PollEnd.Interrupted interrupted) {
            return PollingStep.to(interrupted(interrupted.at()));
        }
        return PollingStep.to(
                end instanceof PollEnd.Invalid invalid
                        ? afterInvalid(invalid.response(), Opening.at(Target.ANOTHER_ENDPOINT))
                        : afterRefusal((PollEnd.Refused) end));
    }

    /** The quorum read has ended. */
    PollingStep after(ReadEnd end) {
        Reading reading = (Reading) phase;
        if (end instanceof ReadEnd.Found found && isIndex(found.index())) {
            return afterRead(found, reading.purpose());
        }
        if (end instanceof ReadEnd.Refused refused) {
            return PollingStep.to(in(new Ended(new WatchEnd.Refused(refused.error(), refused.endpoint()))));
        }
        return PollingStep.to(
                end instanceof ReadEnd.Invalid invalid ? afterInvalid(invalid.response(), reading) : failed(reading));
    }

    private PollingStep afterEvent(PollEnd.Event event, PollHead head) {
        if (event.isDamaged()) {
            return PollingStep.to(afterDamage());
        }
        long index = event.node().modifiedIndex();
        if (index < next || !isIndex(index)) {
            return PollingStep.to(failed(Opening.at(Target.ANOTHER_ENDPOINT)));
        }
        // Nothing visible lies below this: the member has searched its history up to the head's index.
        long floor = index <= head.index() ? index : Math.max(next, head.index() + 1);
        if (index == floor || scope.wasUntouchedSince(floor, event.node(), event.prevNode())) {
            return delivered(event, head);
        }
        FailureCount now = floor > next ? FailureCount.NONE : failures.oneMore();
        return PollingStep.to(decidedUpTo(floor - 1, Target.SAME_ENDPOINT, now));
    }

    private PollingStep delivered(PollEnd.Event event, PollHead head) {
        PollingState then = decidedUpTo(event.node().modifiedIndex(), Target.SAME_ENDPOINT, FailureCount.NONE);
        return scope.concerns(event.action(), event.node(), event.prevNode())
                ? new PollingStep(
                        then,
                        Optional.of(new WatchEvent.Change(
                                event.action(), event.node(), event.prevNode(), then.position(), head.endpoint())))
                : PollingStep.to(then);
    }

    /** The member says that nothing has happened up to the head's index. */
    private PollingState afterEmptyResponse(Duration at) {
        PollHead head = ((Waiting) phase).head();
        if (!head.isDirect()) {
            return interrupted(at);
        }
        boolean isSudden = at.minus(head.at()).compareTo(ChangeRate.MIN_POLL_TIME) < 0;
        return decidedUpTo(
                Math.max(next - 1, head.index()),
                head.index() < next - 1 ? Target.ANOTHER_ENDPOINT : Target.SAME_ENDPOINT,
                isSudden ? failures.oneMore() : FailureCount.NONE);
    }

    /**
     * Nothing has arrived after the head. The event may be late, but not on two connections in a row: the watch goes on
     * after the changes that this silent poll and the last one have both covered.
     */
    private PollingState afterSilence(Duration at) {
        PollHead head = ((Waiting) phase).head();
        if (!head.isDirect() || at.minus(head.at()).compareTo(ChangeRate.MIN_POLL_TIME) < 0) {
            return interrupted(at);
        }
        long then = Math.max(next, Math.min(searched, head.index()) + 1);
        long undecided = head.index() - next + 1;
        boolean mustMove = undecided < 0 || (undecided > 0 && head.isMultiplexed());
        Target target = mustMove ? Target.ANOTHER_ENDPOINT : Target.SAME_ENDPOINT;
        return new PollingState(scope, onGap, clusterId, then, head.index(), Opening.at(target), FailureCount.NONE);
    }

    private PollingState interrupted(Duration at) {
        boolean hasLasted = phase instanceof Waiting waiting
                && at.minus(waiting.head().at()).compareTo(FailureCount.MIN_STABLE_TIME) >= 0;
        FailureCount now = (hasLasted ? FailureCount.NONE : failures).oneMore();
        return with(Opening.at(Target.ANOTHER_ENDPOINT), now);
    }

    private PollingState afterRefusal(PollEnd.Refused refused) {
        if (isForeign(refused.clusterId())) {
            return in(new Reading(Purpose.OTHER_CLUSTER));
        }
        return switch (refused.error().code()) {
            case 401 -> in(new Reading(Purpose.HISTORY_CLEARED));
            // "watcher is cleared": older servers say this after they have caught up from a snapshot.
            case 400 -> failed(Opening.at(Target.SAME_ENDPOINT));
            default -> in(new Ended(new WatchEnd.Refused(refused.error(), refused.endpoint())));
        };
    }

    private PollingStep afterRead(ReadEnd.Found read, Purpose purpose) {
        if (purpose == Purpose.START) {
            return PollingStep.to(startingAfter(read));
        }
        if (isForeign(read.clusterId())) {
            return gap(GapReason.OTHER_CLUSTER, read);
        }
        if (read.index() < next - 1) {
            return gap(GapReason.WENT_BACK, read);
        }
        if (purpose == Purpose.LOW_INDEX) {
            return PollingStep.to(in(new Opening(Target.ANOTHER_ENDPOINT, true)));
        }
        if (purpose == Purpose.OTHER_CLUSTER || read.index() < next) {
            return PollingStep.to(failed(Opening.at(Target.ANOTHER_ENDPOINT)));
        }
        return read.node().filter(node -> Scope.isOlder(node, next)).isPresent()
                ? PollingStep.to(startingAfter(read))
                : gap(GapReason.HISTORY_CLEARED, read);
    }

    private PollingStep gap(GapReason reason, ReadEnd.Found read) {
        PollingState then = startingAfter(read);
        return onGap == OnGap.FAIL
                ? PollingStep.to(in(new Ended(new WatchEnd.Gap(next, reason, then.position()))))
                : new PollingStep(
                        then,
                        Optional.of(new WatchEvent.Gap(
                                next, reason, read.node(), Optional.empty(), then.position(), read.endpoint())));
    }

    private PollingState startingAfter(ReadEnd.Found read) {
        String id = read.clusterId().isEmpty() ? clusterId : read.clusterId();
        Phase opening = Opening.at(Target.SAME_ENDPOINT);
        return new PollingState(scope, onGap, id, read.index() + 1, 0, opening, FailureCount.NONE);
    }

    private PollingState afterInvalid(InvalidResponse response, Phase retry) {
        FailureCount now = failures.oneMoreInvalid();
        return with(now.hasTooManyInvalid() ? new Ended(new WatchEnd.Invalid(response)) : retry, now);
    }

    /** Another member may have an intact history. If several in a row have not, the changes count as forgotten. */
    private PollingState afterDamage() {
        FailureCount now = failures.oneMoreInvalid();
        return with(now.hasTooManyInvalid() ? new Reading(Purpose.HISTORY_CLEARED) : Opening.at(Target.ANOTHER_ENDPOINT), now);
    }

    private boolean isForeign(String id) {
        return !id.isEmpty() && !clusterId.isEmpty() && !id.equals(clusterId);
    }

    private PollingState decidedUpTo(long index, Target target, FailureCount now) {
        return new PollingState(scope, onGap, clusterId, index + 1, 0, Opening.at(target), now);
    }

    private PollingState failed(Phase retry) {
        return with(retry, failures.oneMore());
    }

    private PollingState in(Phase other) {
        return with(other, failures);
    }

    private PollingState with(Phase other, FailureCount now) {
        return new PollingState(scope, onGap, clusterId, next, searched, other, now);
    }
}
