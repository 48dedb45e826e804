package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.Disturbance.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether the disturbances that a call has met leave it a chance to succeed. */
final class Excuses {
    /** What a call needs of its time for itself. Disturbances may cost the rest. */
    private static final Duration OWN_TIME = Duration.ofSeconds(2);

    /** The time that an exactly-once write needs on a slow network to get its leases and its guard. */
    private static final Duration PREPARATION = Duration.ofMillis(500);

    /** A write needs more if the disk takes 2.5 s for it. */
    private static final Duration OWN_TIME_ON_SLOW_DISK = Duration.ofSeconds(4);

    /** The time that {@code tryAcquire} and {@code tryClaim} allow each request. */
    private static final Duration TIME_OF_A_TRY = Duration.ofSeconds(3);

    /** A call leaves a member that is cut off only after this time. */
    private static final Duration UNNOTICED = Duration.ofSeconds(1);

    /** With two permits on a slow network, more calls at once do not fit into a deadline. */
    private static final int MANY_CALLS = 10;

    private static final Set<String> READS = Set.of(
            "get",
            "scan",
            "children",
            "mirror",
            "watch",
            "leader",
            "observe",
            "timeToLive",
            "times",
            "list",
            "sync",
            "awaitAvailable");

    /** The writes that are not repeated unless they are exactly-once, or whose repetition can leave them in doubt. */
    private static final Set<String> PLAIN_WRITES = Set.of(
            "put",
            "delete",
            "commit",
            "transact",
            "putAll",
            "putIfAbsent",
            "putIfUnchanged",
            "deleteIfUnchanged",
            "guardedPut",
            "next");

    private final Journal journal;
    private final Past past;
    private final Call call;
    private final Trouble trouble;

    private Excuses(Judge judge, Call call) {
        this.journal = judge.journal;
        this.past = judge.past;
        this.call = call;
        this.trouble = Trouble.of(journal, call);
    }

    /** Returns why a call may fail, or nothing if it has to succeed. */
    static Optional<Allowance> of(Judge judge, Call call) {
        return new Excuses(judge, call).find();
    }

    static boolean isRead(Call call) {
        return READS.contains(call.name);
    }

    private Optional<Allowance> find() {
        if (trouble.has(Kind.OTHER)) {
            return Optional.of(Allowance.UNKNOWN_TROUBLE);
        } else if (trouble.has(Kind.NO_RIGHTS)) {
            return Optional.of(Allowance.NO_RIGHTS);
        } else if (call.name.equals("close") || call.name.equals("unlock")) {
            return Optional.empty(); // The client goes on in the background.
        } else if (trouble.has(Kind.NO_SPACE) && needsSpace()) {
            return Optional.of(Allowance.NO_SPACE);
        } else if (call.limit.compareTo(Duration.ofHours(1)) >= 0 && !call.name.equals("shards")) {
            return when(
                    !trouble.isEmpty() && !journal.wasServedBefore(call.client, call.start), Allowance.NEVER_SERVED);
        }
        return findForLimitedCall();
    }

    private Optional<Allowance> findForLimitedCall() {
        boolean isSlowedByDisk = trouble.has(Kind.SLOW_DISK) && !isRead(call) && !call.isSingleWrite();
        boolean needsWatch = call.name.equals("await");
        return when(trouble.has(Kind.PAUSE) || trouble.has(Kind.UNREACHABLE), Allowance.STALLED)
                .or(() -> when(trouble.hasOutage(), Allowance.OUTAGE))
                .or(() -> when(waitsForPermit(), Allowance.OVERLOAD))
                .or(() -> when(isSlowedByDisk, Allowance.SLOW_DISK))
                .or(() -> when(trouble.hasSlowResponses() && !isOneRequest(), Allowance.MANY_ROUND_TRIPS))
                .or(() -> when(trouble.setbacks() > 0 && mayBeInDoubt(), Allowance.IN_DOUBT))
                .or(() -> when(hasTriedAllEndpoints(), Allowance.ALL_ENDPOINTS))
                .or(() -> when(waitsForOnlyEndpoint(), Allowance.ONLY_ENDPOINT))
                .or(() -> when(trouble.costsMoreThan(time().minus(ownTime())), Allowance.NO_TIME_LEFT))
                .or(() -> when(trouble.has(Kind.GOAWAYS) && isJoinedWithRefusedPut(), Allowance.HALVED_TRANSACTION))
                .or(() -> when(hasSlowWork(), Allowance.SLOW_WORK))
                .or(() -> when(
                        needsWatch && !Trouble.isCalm(journal, call.client, call.start.time()), Allowance.LATE_WATCH));
    }

    private Duration time() {
        return call.name.startsWith("try") ? TIME_OF_A_TRY : Trouble.min(call.limit, Run.DEADLINE);
    }

    /** The work of a {@code transact} can make calls of its own, and their time counts for its deadline. */
    private boolean hasSlowWork() {
        return call.name.equals("transact")
                && journal.calls.stream()
                                .filter(inner -> !inner.equals(call) && inner.client.equals(call.client))
                                .filter(inner -> inner.usageStart.equals(call.usageStart))
                                .filter(inner -> !inner.start.isBefore(call.start.time())
                                        && !call.end.isBefore(inner.end.time()))
                                .map(inner -> inner.end.time().minus(inner.start.time()))
                                .reduce(Duration.ZERO, Duration::plus)
                                .compareTo(time().minus(OWN_TIME))
                        > 0;
    }

    /** The halves of a refused transaction are sent one after the other, and each can meet a closing connection. */
    private boolean isJoinedWithRefusedPut() {
        return call.view.joinsPuts()
                && call.name.equals("put")
                && callsAtTheSameTime()
                        .filter(other -> other.view.joinsPuts())
                        .anyMatch(other -> other.failure.orElse(null) instanceof RefusedException);
    }

    private Stream<Call> callsAtTheSameTime() {
        return journal.calls.stream()
                .filter(other -> other.client.equals(call.client))
                .filter(other -> !other.end.isBefore(call.start) && !call.end.isBefore(other.start));
    }

    private Stream<Duration> logins() {
        return journal.notes(IdleRules.Sent.class).stream()
                .filter(sent ->
                        sent.client().equals(call.client) && sent.method().equals("Auth/Authenticate"))
                .map(IdleRules.Sent::time);
    }

    private Duration ownTime() {
        return isRead(call)
                ? OWN_TIME
                : (trouble.has(Kind.SLOW_DISK) ? OWN_TIME_ON_SLOW_DISK : OWN_TIME)
                        .plus(isOnce() && trouble.has(Kind.SLOW) ? PREPARATION : Duration.ZERO)
                        .plus(trouble.costOfUnnoticedElections());
    }

    private boolean needsSpace() {
        boolean isPlainDeletion = call.name.equals("delete") && !isOnce() && call.guards.isEmpty();
        return !isRead(call) && !isPlainDeletion && !call.name.equals("renew") && !call.name.equals("revoke");
    }

    /** A proxy that keeps closing connections can turn a request away many times in a row. */
    private boolean isOneRequest() {
        return !trouble.has(Kind.GOAWAYS)
                && (call.isSingleWrite()
                        || Set.of("get", "grant", "grantOnce", "renew", "openSession")
                                .contains(call.name));
    }

    private boolean isOnce() {
        return call.view.isOnce() && !call.parts.isEmpty() && !isRead(call);
    }

    /** Returns whether the call is an exactly-once write that has not had to wait for a lease or a login. */
    private boolean isRepeatedUntilDeadline() {
        if (!isOnce()) {
            return false;
        }
        Duration earliest = call.start.time().minus(Run.DEADLINE);
        Stream<Duration> grants = past.leases.values().stream()
                .filter(lease -> lease.client().equals(call.client))
                .map(lease -> lease.renewals().first());
        return Stream.concat(grants, logins())
                .noneMatch(asked -> asked.compareTo(earliest) >= 0 && !call.end.isBefore(asked));
    }

    /** A slow write keeps a part of its time only for another endpoint (F15, F20). */
    private boolean waitsForOnlyEndpoint() {
        return (trouble.has(Kind.SILENT_ATTEMPT) || mayBeDroppedUnnoticed())
                && !journal.hasSeveralEndpoints
                && !isRead(call)
                && !isRepeatedUntilDeadline();
    }

    /**
     * A member that is cut off drops a write, and so does a leader. The write only looks slow if the member is back
     * before the probes show that, or the leader before an election.
     */
    private boolean mayBeDroppedUnnoticed() {
        Duration start = call.start.time();
        return trouble.disturbances().stream()
                .filter(one -> one.kind() == Kind.FAULTY_MEMBER && one.to().compareTo(start) >= 0)
                .anyMatch(one -> one.to().minus(Trouble.max(start, one.from())).compareTo(UNNOTICED) < 0
                        || isLeaderThatReturns(one));
    }

    private boolean isLeaderThatReturns(Disturbance fault) {
        return trouble.disturbances().stream()
                .anyMatch(one -> one.kind() == Kind.NO_LEADER
                        && one.from().equals(fault.from())
                        && one.to().equals(fault.to()));
    }

    private boolean mayBeInDoubt() {
        return ((PLAIN_WRITES.contains(call.name) && !isOnce()) || isLastEntryOfRecipe())
                && call.outcome().map(outcome -> outcome == Outcome.UNKNOWN).orElse(true);
    }

    /** A recipe cannot repeat its entry. Another one would have to wait until the key of the first is gone. */
    private boolean isLastEntryOfRecipe() {
        return call.name.equals("tryAcquire")
                && !call.end.isBefore(call.start.time().plus(call.minWait))
                && journal.notes(RecipeHold.Request.class).stream()
                        .anyMatch(
                                request -> request.call().equals(call) && request.kind() != RecipeHold.Kind.REENTRANT);
    }

    /** Most calls try each endpoint once (F3). Those that go on cannot get past the only member that they reach. */
    private boolean hasTriedAllEndpoints() {
        boolean areAllTried =
                trouble.setbacks() >= journal.targets || (trouble.setbacks() > 0 && trouble.has(Kind.GOAWAYS));
        boolean wasNotSent = call.failure.orElse(null) instanceof ClusterException failure
                && failure.outcome() == Outcome.NOT_APPLIED;
        return (journal.targets == 1 && trouble.has(Kind.FAULTY_MEMBER))
                || (areAllTried && (wasNotSent || !isRepeatedUntilDeadline()));
    }

    /** A client has no permit left while its requests are slow: two if it has few permits, or else hundreds. */
    private boolean waitsForPermit() {
        if (trouble.has(Kind.OVERLOAD) && trouble.has(Kind.SLOW_DISK)) {
            return true;
        }
        return journal.settings.get(call.client).hasFewPermits()
                && call.start.isBefore(journal.recovered)
                && (!trouble.isEmpty()
                        || callsAtTheSameTime()
                                        .mapToInt(Excuses::requestsAtOnce)
                                        .sum()
                                > MANY_CALLS);
    }

    /** Each key of a {@code putAll} can need a lease of its own. */
    private static int requestsAtOnce(Call call) {
        return call.name.equals("putAll") ? MANY_CALLS : 1;
    }

    private static Optional<Allowance> when(boolean applies, Allowance allowance) {
        return applies ? Optional.of(allowance) : Optional.empty();
    }
}
