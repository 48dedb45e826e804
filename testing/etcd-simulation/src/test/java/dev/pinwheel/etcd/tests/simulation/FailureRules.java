package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.EVERYTHING_RETURNS;
import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.OUTCOMES_ARE_TRUE;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.Disturbance.Kind;
import dev.pinwheel.etcd.v3.kv.Put;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that calls succeed when they can: each failure needs an excuse, or is the true answer of a working cluster.
 */
final class FailureRules {
    private static final Pattern REPEATED = Pattern.compile("the transaction was repeated (\\d+) times");
    private static final int MANY_CONFLICTS = 5;

    /** How long a client can have a lease for a later call. */
    private static final Duration REUSE = Duration.ofSeconds(10);

    private final Judge judge;
    private final Journal journal;
    private final Call call;

    /** A member has refused a read of a client, because its revision was compacted. */
    record CompactedRead(String client, Duration time) {}

    private FailureRules(Judge judge, Call call) {
        this.judge = judge;
        this.journal = judge.journal;
        this.call = call;
    }

    static void check(Judge judge) {
        judge.journal.calls.stream()
                .filter(call -> call.end.hasCome())
                .forEach(call -> new FailureRules(judge, call).check());
    }

    private void check() {
        Optional<Allowance> excuse = Excuses.of(judge, call);
        if (call.start.isBefore(journal.healed)) {
            judge.count("calls of scripts");
            excuse.ifPresent(unused -> judge.count("calls of scripts that may fail"));
        }
        call.failure.ifPresent(failure -> check(failure, excuse));
    }

    private void check(Throwable failure, Optional<Allowance> excuse) {
        if (judge.allows(Allowance.LEFT, call.wasCancelled || !call.end.isBefore(journal.closingOf(call.client)))) {
            return;
        }
        Trouble trouble = Trouble.of(journal, call);
        if (failure instanceof LockLostException) {
            judge.require(
                    judge.allows(Allowance.LOST_LOCK, LossRules.mayHaveLostLock(judge, call)),
                    EVERYTHING_RETURNS,
                    "a call reports the loss of a lock that nothing has threatened",
                    call,
                    trouble);
            return;
        }
        judge.require(
                isAnswer(failure, trouble)
                        || excuse.filter(found -> judge.allows(found, true)).isPresent(),
                EVERYTHING_RETURNS,
                trouble.has(Kind.SLOW)
                        ? "a call fails because the cluster is slow"
                        : "a call fails while the cluster works",
                call,
                trouble);
        judge.require(
                !Excuses.isRead(call) || !call.outcome().equals(Optional.of(Outcome.UNKNOWN)),
                OUTCOMES_ARE_TRUE,
                "a read may have been applied",
                call);
    }

    /** Returns whether a working cluster can cause the failure, with the help of other programs. */
    private boolean isAnswer(Throwable failure, Trouble trouble) {
        if (judge.allows(
                Allowance.ERASED_CAUSE,
                needsPast(failure) && call.start.isBefore(journal.restored) && !judge.knowsPastOf(call))) {
            return true;
        } else if (failure instanceof RefusedException refused) {
            return judge.allows(
                            Allowance.ENDED_LEASE,
                            refused.reason() == RefusedException.Reason.LEASE_NOT_FOUND && lacksLease())
                    || judge.allows(
                            Allowance.COMPACTED_READ,
                            refused.reason() == RefusedException.Reason.COMPACTED
                                    && judge.past.compactedAt(call.end)
                                            > (Excuses.isRead(call) ? call.usageStart : call.start).revision())
                    || judge.excusesDenial(refused, call.client, call.usageStart, call.end)
                    || (!Excuses.isRead(call)
                            && call.parts.isEmpty()
                            && judge.excusesBlockedQueue(call.start, call.end))
                    || judge.allows(Allowance.REFUSED_TOKENS, hasMetExpiredTokens(refused, trouble))
                    || judge.allows(Allowance.WRONG_CLUSTER, trouble.has(Kind.STRANGER));
        }
        boolean isUnanswered = call.view.isOnce() && trouble.setbacks() > 0 && failure instanceof ClusterException;
        return judge.allows(Allowance.OUTRUN, isOutrun(failure))
                || judge.allows(Allowance.BEHIND_SAME_KEY, trouble.setbacks() > 0 && isBehindSameKey(failure))
                || judge.allows(Allowance.BEHIND_HALVES, trouble.has(Kind.SLOW) && isBehindHalves(failure))
                || judge.allows(Allowance.BEHIND_UNSETTLED, isBehindUnsettled(failure))
                || judge.allows(Allowance.RESTARTED_LOAD, waitsForRestartedLoad(failure))
                || judge.allows(Allowance.MOVED_MEMBERS, findsNoMember(failure))
                || (isUnanswered && call.settled().isEmpty() && judge.excusesLostGuard(call.client, call.end.time()))
                || judge.allows(
                        Allowance.LOST_RESULT, isUnanswered && call.settled().isPresent() && lacksHistory())
                || judge.allows(
                        Allowance.LOST_PLACE,
                        call.name.equals("tryAcquire")
                                && (judge.past.hasLostContender(call.start, call.end) || hasLostLease()));
    }

    /** Returns whether only the history of the store can show why a call has failed. */
    private boolean needsPast(Throwable failure) {
        return failure instanceof RefusedException
                || call.name.equals("tryAcquire")
                || (call.view.isOnce() && failure instanceof ClusterException && !call.isDenied())
                || REPEATED.matcher(String.valueOf(failure.getMessage())).lookingAt();
    }

    /** A call logs in at most twice, or else a server that refuses all tokens would keep it in a loop (K4). */
    private static boolean hasMetExpiredTokens(RefusedException refused, Trouble trouble) {
        return String.valueOf(refused.getMessage()).contains("invalid auth token")
                && trouble.disturbances().stream()
                                .filter(one -> one.kind() == Kind.EXPIRED_TOKENS)
                                .count()
                        >= 2;
    }

    /** Joined puts of one key keep their order, also if the earlier one waits until its deadline. */
    private boolean isBehindSameKey(Throwable failure) {
        Duration earliest = call.start.time().minus(Run.DEADLINE);
        return String.valueOf(failure.getMessage()).contains("behind other joined calls")
                && journal.calls.stream()
                        .filter(other -> other.client.equals(call.client) && other.view.joinsPuts())
                        .filter(other -> other.start.isAfter(earliest) && !other.start.isAfter(call.start.time()))
                        .filter(other -> !other.hasReturned() && !other.isDenied())
                        .anyMatch(other -> !Collections.disjoint(keysPutBy(other), keysPutBy(call)));
    }

    /** The earlier put of the key has shared its transactions with a refused put. Each halving takes a round trip. */
    private boolean isBehindHalves(Throwable failure) {
        List<Call> others = journal.calls.stream()
                .filter(other -> other.client.equals(call.client) && other.view.joinsPuts() && !other.equals(call))
                .filter(other -> other.start.isBefore(call.start) && !other.end.isBefore(call.start))
                .toList();
        return call.view.joinsPuts()
                && failure instanceof DeadlineExceededException
                && call.isDenied()
                && others.stream().anyMatch(other -> other.failure.orElse(null) instanceof RefusedException)
                && others.stream().anyMatch(other -> !Collections.disjoint(keysPutBy(other), keysPutBy(call)));
    }

    /** The client reads the history of a deleted guard with a watch, and leaves a silent stream only late. */
    private boolean isBehindUnsettled(Throwable failure) {
        Duration earliest = call.start.time().minus(Trouble.SILENT_STREAM);
        return String.valueOf(failure.getMessage()).contains("whether earlier writes of this client were applied")
                && !judge.past.guardDeletions.isEmpty()
                && journal.calls.stream()
                        .filter(other -> other.client.equals(call.client) && other.view.isOnce())
                        .filter(other -> other.end.isAfter(earliest) && !call.end.isBefore(other.end))
                        .filter(other -> other.outcome().equals(Optional.of(Outcome.UNKNOWN)))
                        .anyMatch(other -> Trouble.of(journal, other).has(Kind.SILENT_ATTEMPT));
    }

    /** All pages of a snapshot have one revision, so it begins again when that revision is compacted. */
    private boolean waitsForRestartedLoad(Throwable failure) {
        return failure instanceof DeadlineExceededException
                && Set.of("mirror", "await").contains(call.name)
                && journal.notes(CompactedRead.class).stream()
                        .filter(read -> read.client().equals(call.client))
                        .anyMatch(read -> !call.start.isAfter(read.time()) && !call.end.isBefore(read.time()));
    }

    private static List<Bytes> keysPutBy(Call call) {
        return call.parts.stream()
                .flatMap(part -> part.thenBranch().stream())
                .filter(Put.class::isInstance)
                .map(put -> ((Put) put).keyBytes())
                .toList();
    }

    private boolean findsNoMember(Throwable failure) {
        return failure instanceof InvalidResponseException
                && String.valueOf(failure.getMessage()).contains("none answers at the URLs")
                && journal.disturbances.stream()
                        .anyMatch(
                                one -> one.name().equals(Fault.MOVE_MEMBERS.name()) && !call.end.isBefore(one.from()));
    }

    /** The result of an exactly-once write is rebuilt from the history, which shows no states within a transaction. */
    private boolean lacksHistory() {
        return !Excuses.isRead(call)
                && (judge.past.compactedAt(call.end) >= Math.max(1, call.start.revision())
                        || call.name.equals("commit"));
    }

    private boolean lacksLease() {
        return hasLostLease()
                || call.parts.stream()
                        .flatMap(part -> part.thenBranch().stream())
                        .anyMatch(operation ->
                                operation instanceof Put put && put.leaseId() != 0 && isGone(put.leaseId()));
    }

    private boolean isGone(long lease) {
        return judge.past.lease(lease).isEmpty()
                || judge.past
                        .endOfLease(lease)
                        .filter(end -> !call.end.isBefore(end.time()))
                        .isPresent();
    }

    private boolean hasLostLease() {
        return judge.past.hasLostLease(call.client, call.usageStart.time().minus(REUSE), call.end.time());
    }

    /** An optimistic transaction has no place in a queue. On a slow network, others can win until its deadline. */
    private boolean isOutrun(Throwable failure) {
        Matcher repeated = REPEATED.matcher(String.valueOf(failure.getMessage()));
        if (!(failure instanceof DeadlineExceededException) || !repeated.lookingAt()) {
            return false;
        }
        List<Duration> changes = judge.pastOf(call).entries().stream()
                .filter(entry -> entry.revision() > call.start.revision() && entry.revision() <= call.end.revision())
                .filter(entry -> entry.changes().stream().anyMatch(change -> hasRead(change.key())))
                .map(Past.Entry::time)
                .toList();
        Duration halfTime = call.start.time().plus(call.end.time()).dividedBy(2);
        return Long.parseLong(repeated.group(1)) >= MANY_CONFLICTS
                && changes.size() >= MANY_CONFLICTS
                && changes.stream().anyMatch(time -> time.compareTo(halfTime) > 0);
    }

    private boolean hasRead(String key) {
        if (call.name.equals("next")) { // The journal does not have the transactions of a recipe.
            return key.equals(call.view.key(RecipeHold.SEQUENCE));
        }
        return call.parts.stream()
                .flatMap(txn -> txn.conditions().stream())
                .anyMatch(condition -> condition.range().contains(Bytes.utf8(key)));
    }
}
