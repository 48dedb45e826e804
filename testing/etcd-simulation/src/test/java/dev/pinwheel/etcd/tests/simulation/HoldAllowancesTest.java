package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.tests.simulation.Script.At;
import dev.pinwheel.etcd.tests.simulation.Script.AtRequest;
import dev.pinwheel.etcd.tests.simulation.Script.AtRequestAfter;
import dev.pinwheel.etcd.tests.simulation.Script.Disturb;
import dev.pinwheel.etcd.tests.simulation.Script.Hit;
import dev.pinwheel.etcd.tests.simulation.Script.Step;
import dev.pinwheel.etcd.tests.simulation.Script.Use;
import dev.pinwheel.etcd.tests.simulation.world.Day;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What no client can prevent for its leases, keys and places in a queue. */
class HoldAllowancesTest extends AllowanceScenarios {

    @Test
    void closedKey_mayComeBackOnlyIfItsFenceWasDeleted() {
        Run.Result result = allowed(
                new Step(new At(100), "a", new Hit(Mishap.HELD, 1)),
                new Step(new At(100), "a", new Use(Usage.named("session"), View.PLAIN, 711)),
                new Step(new At(2700), "a", new Disturb(Fault.OTHERS_DELETE_ALL, 0)));

        result.past().guardDeletions.clear();

        assertThat(result.violations())
                .extracting(Judge.Violation::rule)
                .contains("an older value came back", "a closed key came back");
    }

    @Test
    void failedRegister_mayRevokeOnlyALeaseThatItHadLostBefore() {
        Run.Result result = allowed(new Step(new At(100), "a", new Use(Usage.named("register"), View.PLAIN, 0)));
        Journal journal = result.journal();
        Journal.Registered registered = journal.registrations.get(0);
        Moment revoked = registered.closing;
        long lease = result.past().at(revoked.revision()).get(registered.key).leaseId();
        registered.opening().failure = Optional.of(new DeadlineExceededException("forged", Outcome.UNKNOWN));
        registered.closing = Moment.NEVER;
        String rule = "a client has deleted a registered key";

        journal.note(new Journal.LostLease(lease, new Moment(revoked.time().plusSeconds(2), revoked.revision() + 1)));
        assertThat(result.violations()).extracting(Judge.Violation::rule).contains(rule);

        journal.note(new Journal.LostLease(lease, revoked));
        assertThat(result.violations()).extracting(Judge.Violation::rule).doesNotContain(rule);
    }

    @Test
    void session_mayBeLostOnlyIfAnotherClusterHasRefusedItsWrite() {
        Run.Result result = IntStream.range(0, 3)
                .mapToObj(member -> allowed(
                        new Step(new At(0), "a", new Use(Usage.named("get"), View.PLAIN, 0)),
                        new Step(new At(100), "a", new Disturb(Fault.OTHER_CLUSTER, member)),
                        new Step(new At(200), "a", new Hit(Mishap.RESPONSE_LOST, 1)),
                        new Step(new At(200), "a", new Use(Usage.named("claim"), View.PLAIN, 791))))
                .filter(run -> !run.journal().notes(Journal.LostLease.class).isEmpty())
                .findFirst()
                .orElseThrow();
        assertUses(result, Allowance.WRONG_CLUSTER);

        result.journal().disturbances.removeIf(one -> one.kind() == Disturbance.Kind.FOREIGN_REFUSAL);

        assertThat(result.violations())
                .extracting(Judge.Violation::rule)
                .contains("a session is lost while the cluster works");
    }

    @Test
    void session_mayBeAliveWithoutItsKeyOnlyIfItsRoleIsAway() {
        Run.Result result = IntStream.range(0, 30)
                .mapToObj(variant -> allowed(
                        WorldOptions.of(1).withDays(Set.of(Day.LEAST_RIGHTS)),
                        new Step(new At(100), "a", new Use(Usage.named("session"), View.PLAIN, variant)),
                        new Step(new At(400), "a", new Disturb(Fault.ROLE_AWAY, 3))))
                .filter(run -> !run.journal().notes(Journal.LostLease.class).isEmpty())
                .findFirst()
                .orElseThrow();
        assertUses(result, Allowance.NO_RIGHTS);

        result.journal().disturbances.clear();

        assertThat(result.violations())
                .extracting(Judge.Violation::rule)
                .contains("a session counts as alive without its key");
    }

    @Test
    void waiter_mayWaitBehindAKeyThatARestoreHasBroughtBack() {
        Usage semaphore = Usage.named("semaphore");

        Run.Result result = allowed(
                WorldOptions.random(1798441831),
                new Step(new At(4), "a", new Use(semaphore, FUTURES_IN_NAMESPACE, 462)),
                new Step(new AtRequestAfter(6, 1), "a", new Disturb(Fault.OTHERS_DELETE, 472)),
                new Step(new At(12), "a", new Disturb(Fault.CANCEL, 758)),
                new Step(new At(14), "a", new Use(Usage.named("grant"), View.PLAIN, 394)),
                new Step(new At(1224), "c", new Use(Usage.named("crowdAtSemaphore"), View.PLAIN, 327)),
                new Step(new At(1526), "c", new Use(semaphore, IN_NAMESPACE, 422)),
                new Step(new AtRequest(0), "c", new Disturb(Fault.RESTORE, 483)),
                new Step(new At(4036), "c", new Disturb(Fault.RESTORE, 443)),
                new Step(new At(4041), "b", new Use(semaphore, FUTURES_IN_NAMESPACE, 502)));

        assertUses(result, Allowance.DEAD_WAITER);
    }
}
