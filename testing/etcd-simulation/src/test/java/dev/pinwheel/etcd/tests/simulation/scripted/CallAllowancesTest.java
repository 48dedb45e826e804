package dev.pinwheel.etcd.tests.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.tests.simulation.check.Allowance;
import dev.pinwheel.etcd.tests.simulation.check.Checker;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Disturbance;
import dev.pinwheel.etcd.tests.simulation.history.Moment;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script.At;
import dev.pinwheel.etcd.tests.simulation.run.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.run.Script.AtRequestAfter;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectRequestFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.StartWorkload;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.world.EnvironmentProfile;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the checker's allowances for call failures that no client could prevent. */
class CallAllowancesTest extends AllowanceScenarios {
    private static final WorldOptions LOGINS = WorldOptions.of(1).withLogin(true);

    @Test
    void mirror_mayMissItsDeadlineOnlyIfItsLoadWasCompacted() {
        Run.Result result =
                allowed(new Step(new At(100), "a", new StartWorkload(Workload.named("mirror"), View.PLAIN, 0)));
        Call opening = result.journal().calls.get(0);
        opening.failure = Optional.of(new DeadlineExceededException("forged", Outcome.NOT_APPLIED));
        assertThat(result.violations()).extracting(Checker.Violation::rule).contains(FAILS);

        result.journal().note(new Observations.CompactedRead("a", opening.end.time()));

        assertThat(result.violations()).extracting(Checker.Violation::rule).doesNotContain(FAILS);
    }

    @Test
    void transact_mayReachItsDeadlineOnlyIfOthersGoOnChangingItsKeys() {
        List<Step> steps = new ArrayList<>(List.of(
                new Step(new At(0), "a", new InjectFault(Fault.SLOW_NETWORK, 0)),
                new Step(new At(100), "a", new StartWorkload(Workload.named("transact"), View.PLAIN, 0))));
        for (int i = 0; i < 600; i++) {
            steps.add(new Step(new At(i * 10), "a", new InjectFault(Fault.OTHERS_PUT, i)));
        }
        Run.Result result = allowed(steps.toArray(Step[]::new));
        Call call = result.journal().calls.get(0);
        assertThat(call.failure.orElseThrow()).hasMessageStartingWith("the transaction was retried");

        assertViolationIfOthersStopWriting(result);
    }

    @Test
    void register_mayReachItsDeadlineOnlyIfOthersGoOnChangingItsKey() {
        List<Step> steps = new ArrayList<>(List.of(
                new Step(new At(0), "a", new InjectFault(Fault.SLOW_NETWORK, 0)),
                new Step(new At(100), "a", new StartWorkload(Workload.named("register"), View.PLAIN, 0))));
        for (int i = 0; i < 600; i++) {
            steps.add(new Step(new At(i * 10), "a", new InjectFault(Fault.OTHERS_REGISTER, i)));
        }
        Run.Result result = allowed(steps.toArray(Step[]::new));
        assertUses(result, Allowance.CONTESTED_KEY);

        assertViolationIfOthersStopWriting(result);
    }

    private static void assertViolationIfOthersStopWriting(Run.Result result) {
        for (Duration quietFrom : List.of(Duration.ZERO, Duration.ofMillis(2400))) {
            List<StoreHistory.Entry> earlier = result.storeHistory().entries().stream()
                    .filter(entry -> entry.time().compareTo(quietFrom) < 0)
                    .toList();
            assertThat(Checker.violations(result.journal(), new StoreHistory(earlier, Map.of(), 0)))
                    .extracting(Checker.Violation::rule)
                    .contains(FAILS);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW", "SILENT_LOGIN"})
    void login_mayOutlastTheFaultsOnlyIfLostOnASlowCluster(Disturbance.Kind cause) {
        Run.Result result = allowed(LOGINS.withProfiles(Set.of(EnvironmentProfile.SLOW_RESPONSES)), lostLogin());
        assertUses(result, Allowance.LOST_LOGIN);
        assertThat(result.journal().recovered.time()).isBetween(Duration.ofSeconds(79), Duration.ofSeconds(81));

        result.journal().disturbances.removeIf(one -> one.kind() == cause);

        assertThat(result.violations())
                .extracting(Checker.Violation::rule)
                .contains("a login was still pending long after the faults were healed");
    }

    @Test
    void lostLogin_onAFastCluster_doesNotDelayTheRecovery() {
        Run.Result result = allowed(LOGINS, lostLogin());

        assertThat(result.journal().disturbances).anyMatch(one -> one.kind() == Disturbance.Kind.SILENT_LOGIN);
        assertThat(result.journal().notes(Observations.PendingLogin.class)).isEmpty();
    }

    /**
     * Returns steps that lose a login: its connection gets a GOAWAY and then goes silent permanently. Probes still
     * succeed, because they use a new connection.
     */
    private static Step[] lostLogin() {
        StartWorkload get = new StartWorkload(Workload.named("get"), View.PLAIN, 0);
        return new Step[] {
            new Step(new At(0), "a", get),
            new Step(new At(4_000), "a", new InjectFault(Fault.EXPIRE_TOKENS, 0)),
            new Step(new At(4_100), "a", new InjectRequestFault(RequestFault.REQUEST_SWALLOWED, 1)),
            new Step(new At(4_100), "a", get),
            new Step(new At(5_000), "a", new InjectRequestFault(RequestFault.GOAWAY, 0)),
            new Step(new At(5_000), "a", get),
            new Step(new AtRequestAfter(5_001, 0), "a", new InjectFault(Fault.SILENCE_CONNECTIONS, 0))
        };
    }

    @Test
    void refusal_mayLackItsCauseOnlyBeforeARestore() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new StartWorkload(Workload.named("scan"), View.PLAIN, 0)),
                new Step(new AtRequest(0), "a", new InjectFault(Fault.OTHERS_PUT, 0)),
                new Step(new AtRequest(0), "a", new InjectFault(Fault.COMPACT, 0)),
                new Step(new At(5_000), "a", new InjectFault(Fault.RESTORE, 7)));
        result.journal().calls.get(0).failure =
                Optional.of(new RefusedException(RefusedException.Reason.COMPACTED, "forged"));
        assertThat(result.violations()).isEmpty();
        assertUses(result, Allowance.SUCCESS_NOT_REQUIRED);

        result.journal().restored = Moment.NEVER;

        assertThat(result.violations()).extracting(Checker.Violation::rule).contains(FAILS);
    }
}
