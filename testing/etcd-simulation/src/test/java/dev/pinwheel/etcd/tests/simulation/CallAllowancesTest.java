package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.Script.AtRequestAfter;
import dev.pinwheel.etcd.tests.simulation.Script.Disturb;
import dev.pinwheel.etcd.tests.simulation.Script.Hit;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.Script.Use;
import dev.pinwheel.etcd.tests.simulation.world.Access;
import dev.pinwheel.etcd.tests.simulation.world.Day;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The failures and results of calls that no client can prevent. */
class CallAllowancesTest extends AllowanceScenarios {
    /** A seed with which the client has only two permits. */
    private static final long FEW_PERMITS = 4;

    @Test
    void putIfAbsent_mayMissItsCopyOnlyIfTheKeyWasCreatedAgain() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Hit(Mishap.RESPONSE_LOST, 0)),
                new Step(new At(100), "a", new Use(Usage.named("putIfAbsent"), View.PLAIN, 1)),
                new Step(new AtRequest(1), "a", new Disturb(Fault.OTHERS_DELETE, 0)),
                new Step(new AtRequest(1), "a", new Disturb(Fault.OTHERS_PUT, 2)));

        List<Past.Entry> withoutCreation = result.past().entries().stream()
                .filter(entry -> entry.origin() != Past.Origin.OTHERS || entry.onlyDeletes())
                .toList();

        assertThat(Judge.violations(result.journal(), new Past(withoutCreation, Map.of(), 0)))
                .extracting(Judge.Violation::rule)
                .contains("the result of a write is not what it did");
    }

    @Test
    void transact_mayReachItsDeadlineOnlyIfOthersGoOnChangingItsKeys() {
        List<Step> steps = new ArrayList<>(List.of(
                new Step(new At(0), "a", new Disturb(Fault.SLOW_NETWORK, 0)),
                new Step(new At(100), "a", new Use(Usage.named("transact"), View.PLAIN, 0))));
        for (int i = 0; i < 600; i++) {
            steps.add(new Step(new At(i * 10), "a", new Disturb(Fault.OTHERS_PUT, i)));
        }
        Run.Result result = allowed(steps.toArray(Step[]::new));
        Call call = result.journal().calls.get(0);
        assertThat(call.failure.orElseThrow()).hasMessageStartingWith("the transaction was repeated");

        for (Duration quietFrom : List.of(Duration.ZERO, Duration.ofMillis(2400))) {
            List<Past.Entry> earlier = result.past().entries().stream()
                    .filter(entry -> entry.time().compareTo(quietFrom) < 0)
                    .toList();
            assertThat(Judge.violations(result.journal(), new Past(earlier, Map.of(), 0)))
                    .extracting(Judge.Violation::rule)
                    .contains(FAILS);
        }
    }

    @Test
    void refusal_mayLackItsCauseOnlyBeforeARestore() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Use(Usage.named("scan"), View.PLAIN, 0)),
                new Step(new AtRequest(0), "a", new Disturb(Fault.OTHERS_PUT, 0)),
                new Step(new AtRequest(0), "a", new Disturb(Fault.COMPACT, 0)),
                new Step(new At(5_000), "a", new Disturb(Fault.RESTORE, 7)));
        result.journal().calls.get(0).failure =
                Optional.of(new RefusedException(RefusedException.Reason.COMPACTED, "forged"));
        assertThat(result.violations()).isEmpty();
        assertUses(result, Allowance.ERASED_CAUSE);

        result.journal().restored = Moment.NEVER;

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void unsettledWrite_mayLackItsCompactionOnlyBeforeARestore() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Use(Usage.named("put"), ONCE, 0)),
                new Step(new AtRequest(2), "a", new Hit(Mishap.RESPONSE_LOST, 0)),
                new Step(new AtRequest(3), "a", new Disturb(Fault.OTHERS_DELETE_ALL, 0)),
                new Step(new AtRequest(3), "a", new Disturb(Fault.OTHERS_PUT, 0)),
                new Step(new AtRequest(3), "a", new Disturb(Fault.COMPACT, 0)),
                new Step(new At(5_000), "a", new Disturb(Fault.RESTORE, 7)));
        assertUses(result, Allowance.ERASED_CAUSE);

        result.journal().restored = Moment.NEVER;

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void token_mayBeRefusedOnlyIfTokensHaveExpiredTwice() {
        Run.Result result = allowed(
                WorldOptions.of(1).withLogin(true),
                new Step(new At(100), "a", new Use(Usage.named("get"), View.PLAIN, 0)),
                // The client logs in before each of these attempts.
                new Step(new AtRequest(1), "a", new Disturb(Fault.EXPIRE_TOKENS, 0)),
                new Step(new AtRequest(3), "a", new Disturb(Fault.EXPIRE_TOKENS, 0)),
                new Step(new AtRequest(5), "a", new Disturb(Fault.EXPIRE_TOKENS, 0)));
        assertUses(result, Allowance.REFUSED_TOKENS);

        result.journal().disturbances.subList(0, 2).clear();

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void sync_mayFindNoMemberOnlyIfTheMembersHaveMoved() {
        Run.Result result = allowed(
                WorldOptions.of(1).withAccess(Access.BALANCER),
                new Step(new At(0), "a", new Disturb(Fault.MOVE_MEMBERS, 0)),
                new Step(new At(5_000), "a", new Use(Usage.named("sync"), View.PLAIN, 0)));
        assertUses(result, Allowance.MOVED_MEMBERS);

        result.journal().disturbances.clear();

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void write_mayFailInTwoElectionsOnlyIfTheyAreQuick() {
        // The seed decides how long an election takes, and whether it drops the write.
        Run.Result result = LongStream.range(0, 100)
                .mapToObj(seed -> allowed(
                        WorldOptions.of(seed),
                        new Step(new At(0), "a", new Use(Usage.named("put"), ONCE, 0)), // Creates the guard.
                        new Step(new At(6_000), "a", new Hit(Mishap.NEW_TERM, 0)),
                        new Step(new At(6_000), "a", new Hit(Mishap.NEW_TERM, 1)),
                        new Step(new At(6_000), "a", new Use(Usage.named("put"), ONCE, 0))))
                .filter(run -> run.journal().calls.get(1).failure.isPresent())
                .findFirst()
                .orElseThrow();
        assertUses(result, Allowance.NO_TIME_LEFT);

        result.journal().disturbances.replaceAll(one -> one.until(one.from().plusMillis(500)));

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void get_mayLackAPermitOnlyBehindTheGrantsOfAPutAll() {
        Run.Result result = allowed(
                WorldOptions.of(FEW_PERMITS),
                new Step(new At(0), "a", new Disturb(Fault.SLOW_NETWORK, 0)),
                new Step(new At(100), "a", new Use(Usage.named("putAllWithTtl"), View.PLAIN, 0)),
                new Step(new At(100), "a", new Use(Usage.named("putAllWithTtl"), View.PLAIN, 1)),
                new Step(new At(150), "a", new Use(Usage.named("get"), View.PLAIN, 0)));
        assertUses(result, Allowance.OVERLOAD);

        result.journal().calls.removeIf(call -> call.name.equals("putAll"));

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void putAll_mayFailOnSilentConnectionsOnlyIfItsRequestIsLarge() {
        Run.Result result = allowed(
                WorldOptions.random(752),
                new Step(new At(1_000), "a", new Use(Usage.named("longScan"), ONCE, 752)),
                new Step(new AtRequest(10), "a", new Disturb(Fault.SILENCE_CONNECTIONS, 0)));
        assertUses(result, Allowance.NO_TIME_LEFT);

        result.journal().disturbances.removeIf(one -> one.kind() == Disturbance.Kind.SLOW);

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void joinedPut_mayStayUnsentOnlyBehindAnUnansweredOne() {
        View joined = new View(false, false, 0, View.PLAIN.writes(), true);
        Run.Result result = IntStream.range(0, 30)
                .mapToObj(variant -> allowed(
                        new Step(new At(100), "a", new Use(Usage.named("joinedPuts"), joined, variant)),
                        new Step(new AtRequest(0), "a", new Disturb(Fault.LAG, 4 + 5 * variant))))
                .filter(run -> uses(run, Allowance.BEHIND_SAME_KEY))
                .findFirst()
                .orElseThrow();

        result.journal().calls.removeIf(call -> call.failure.isPresent() && !call.isDenied());

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void write_mayWaitInVainOnlyIfItsLeaderReturns() {
        // With this seed, the leader stands still for 1.2 s, and drops the grant of the second client.
        Usage keepAlive = Usage.named("keepAlive");
        Run.Result result = allowed(
                WorldOptions.random(737),
                new Step(new At(0), "a", new Disturb(Fault.OTHERS_PUT, 0)),
                new Step(new At(0), "a", new Disturb(Fault.OTHERS_PUT, 2)),
                new Step(
                        new At(1_000), "a", new Use(keepAlive, keepAlive.views().get(1), 737)),
                new Step(new At(1_100), "b", new Use(keepAlive, View.PLAIN, 738)),
                new Step(new AtRequest(2), "a", new Hit(Mishap.MEMBER_FREEZES, 0)));
        assertUses(result, Allowance.ONLY_ENDPOINT);

        result.journal()
                .disturbances
                .replaceAll(one -> one.kind() == Disturbance.Kind.NO_LEADER
                        ? one.until(one.to().minusMillis(1))
                        : one);

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void onceWrite_mayFailIfNoEndpointTakesIt() {
        Run.Result result = allowed(
                WorldOptions.of(1).withMembers(1),
                new Step(new At(100), "a", new Use(Usage.named("putsInARow"), ONCE, 658)),
                new Step(new At(20_000), "a", new Hit(Mishap.NOT_SENT, 1)),
                new Step(new At(20_000), "a", new Use(Usage.named("putsInARow"), ONCE, 203)));

        assertUses(result, Allowance.ALL_ENDPOINTS);
    }

    @Test
    void read_mayWaitInVainBehindManyWritesOnASlowDisk() {
        Run.Result result = allowed(
                WorldOptions.random(1798441522146L),
                new Step(new AtRequestAfter(21_742, 2), "a", new Disturb(Fault.SLOW_DISK, 78)),
                new Step(new At(21_742), "a", new Use(Usage.named("semaphore"), IN_NAMESPACE, 498)),
                new Step(new At(21_747), "c", new Use(Usage.named("watchesOfOneRange"), FUTURES_IN_NAMESPACE, 916)),
                new Step(new At(21_750), "c", new Use(Usage.named("manyPutsAtOnce"), FUTURES_IN_NAMESPACE, 681)));

        assertUses(result, Allowance.OVERLOAD);
    }

    @Test
    void firstExactlyOnceWrite_mayHaveNoTimeLeftAfterASlowLogin() {
        View once = new View(false, false, 0, View.Writes.ONCE, true);

        Run.Result result = allowed(
                WorldOptions.random(620).withDays(Set.of(Day.SLOW_LOGINS)),
                new Step(new At(0), "a", new Disturb(Fault.SLOW_NETWORK, 620)),
                new Step(new At(1_000), "a", new Use(Usage.named("commit"), once, 620)),
                new Step(new AtRequest(5), "a", new Hit(Mishap.REQUEST_SWALLOWED, 0)));
        assertUses(result, Allowance.NO_TIME_LEFT);

        result.journal().disturbances.removeIf(one -> one.kind() == Disturbance.Kind.SLOW);

        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(FAILS);
    }

    @Test
    void joinedPut_mayRunOutOfTimeWhileItsTransactionIsHalved() {
        Usage puts = Usage.named("joinedPuts");
        View futures = new View(true, true, 0, View.Writes.ONCE, true);

        Run.Result result = allowed(
                WorldOptions.of(15),
                new Step(new At(372), "a", new Disturb(Fault.ROTATE_CONNECTIONS, 964)),
                new Step(new At(400), "b", new Disturb(Fault.SLOW_NETWORK, 952)),
                new Step(new At(468), "a", new Use(puts, futures, 241)),
                new Step(new At(469), "a", new Use(puts, futures, 172)),
                new Step(new At(470), "a", new Use(puts, futures, 738)));

        assertUses(result, Allowance.HALVED_TRANSACTION);
    }

    @ParameterizedTest
    @CsvSource({
        "1798441529657, BEHIND_UNSETTLED", // The watch that reads a guard's history is on a silent stream.
        "1798533810487, BEHIND_HALVES", // A slow login and five halvings take three of a put's five seconds.
        "1798534282260, SECOND_CREATION", // A delayed putIfAbsent arrives while its call reads the history.
        "1798534743536, SECOND_CREATION", // The client then revokes the lease of that key.
        "1798520791851, MANY_ROUND_TRIPS", // A proxy turns one put away until its deadline.
        "50, CLOSED_IN_TROUBLE" // A crowd waits for a lock while responses and logins are slow.
    })
    void rareHistory_needsItsAllowance(long seed, Allowance allowance) {
        Run.Result result = Run.of(RandomScripts.of(seed));

        assertThat(result.violations()).isEmpty();
        assertUses(result, allowance);
    }

    @Test
    void login_atALostMemberAfterAGoAway_isSilent() {
        Run.Result result = Run.of(RandomScripts.of(1798441530383L));

        assertThat(result.violations()).isEmpty();
        assertThat(result.journal().disturbances).anyMatch(one -> one.kind() == Disturbance.Kind.SILENT_LOGIN);
    }
}
