package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.Script.Disturb;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.Script.Use;
import dev.pinwheel.etcd.tests.simulation.world.Access;
import dev.pinwheel.etcd.tests.simulation.world.Day;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gaps and the requests that no client can avoid while it only watches. */
class WatchAllowancesTest extends AllowanceScenarios {

    @Test
    void watch_mayMeetACompactionAgainAfterItsSnapshot() {
        Usage watches = Usage.named("watchesOfOneRange");
        View once = new View(false, true, 0, View.Writes.ONCE);

        Run.Result result = allowed(
                WorldOptions.random(1798423395),
                new Step(new At(9_388), "b", new Use(watches, IN_NAMESPACE, 619)),
                new Step(new At(9_389), "c", new Use(Usage.named("mirror"), View.PLAIN, 56)),
                new Step(new AtRequest(27), "b", new Disturb(Fault.COMPACT_EAGERLY, 484)),
                new Step(new At(12_200), "b", new Disturb(Fault.SLOW_NETWORK, 0)),
                new Step(new At(12_200), "b", new Use(Usage.named("manyPutsAtOnce"), once, 195)),
                new Step(new At(12_203), "a", new Use(Usage.named("mirror"), FUTURES_IN_NAMESPACE, 986)),
                new Step(new At(12_206), "c", new Use(watches, IN_NAMESPACE, 526)));

        assertUses(result, Allowance.COMPACTED_POSITION);
    }

    @Test
    void mirror_mayMissADeadlineWhileCompactionsRestartItsLoad() {
        Run.Result result = Run.of(RandomScripts.of(1798458905594L));
        assertThat(result.violations()).isEmpty();
        assertUses(result, Allowance.RESTARTED_LOAD);
    }

    @Test
    void idleClient_mayOpenTheWatchesOfItsWaitersAgain() {
        Usage campaign = Usage.named("campaign");

        Run.Result result = allowed(
                WorldOptions.random(1798443483).withDays(Set.of(Day.SIGNED_TOKENS, Day.SLOW_RESPONSES)),
                new Step(new At(5_068), "c", new Disturb(Fault.SLOW_NETWORK, 552)),
                new Step(new At(5_582), "c", new Use(campaign, FUTURES, 835)),
                new Step(new At(6_293), "c", new Use(campaign, FUTURES, 4)),
                new Step(new At(19_281), "c", new Use(campaign, FUTURES_IN_NAMESPACE, 804)),
                new Step(new At(19_281), "c", new Use(campaign, FUTURES, 186)));

        assertThat(result.judgement().counts()).containsKey("idle clients");
    }

    @Test
    void idleClient_mayProbeWhileItWaitsForASlowLogin() {
        Usage campaign = Usage.named("campaign");

        Run.Result result = allowed(
                WorldOptions.random(1798503898324L)
                        .withDays(Set.of(Day.LEAST_RIGHTS, Day.SIMPLE_TOKENS, Day.SLOW_LOGINS)),
                new Step(new At(5_478), "b", new Use(campaign, new View(false, true, 0, View.Writes.PLAIN), 483)),
                new Step(new At(5_479), "b", new Use(campaign, FUTURES_IN_NAMESPACE, 120)),
                new Step(new At(33_388), "a", new Use(campaign, FUTURES_IN_NAMESPACE, 923)));

        assertThat(result.judgement().counts()).containsKey("idle clients");
    }

    @Test
    void mirrorsAndObservers_mayRepeatTheirReadsWithoutALeader() {
        Run.Result result = allowed(
                WorldOptions.of(1).withAccess(Access.NAME),
                new Step(new At(0), "a", new Use(Usage.named("sync"), View.PLAIN, 0)),
                new Step(new At(1_000), "a", new Use(Usage.named("mirror"), FUTURES, 552)),
                new Step(new At(1_000), "a", new Use(Usage.named("observe"), FUTURES_IN_NAMESPACE, 849)),
                new Step(new At(1_000), "a", new Use(Usage.named("observe"), FUTURES_IN_NAMESPACE, 849)),
                new Step(new At(7_000), "a", new Disturb(Fault.OUTAGE, 119)));

        result.past().withoutLeader.clear();

        assertThat(result.violations())
                .extracting(Judge.Violation::rule)
                .contains("a client sends far more requests than its calls need");
    }

    @ParameterizedTest
    @ValueSource(longs = {1798441529591L, 1798441532385L, 1798514715865L})
    void idleClient_mayCheckItsSessionsAndMirrors(long seed) {
        Run.Result result = Run.of(RandomScripts.of(seed));

        assertThat(result.violations()).isEmpty();
        assertThat(result.judgement().counts()).containsKey("idle clients");
    }
}
