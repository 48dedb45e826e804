package dev.pinwheel.etcd.tests.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.simulation.check.Checker;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Change;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Entry;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory.Origin;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.Script;
import dev.pinwheel.etcd.tests.simulation.run.Script.At;
import dev.pinwheel.etcd.tests.simulation.run.Script.InjectFault;
import dev.pinwheel.etcd.tests.simulation.run.Script.Step;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Tests a delayed duplicate of a registration's first write. It arrives after the key has been updated twice and then
 * deleted by an external client.
 */
class LateRegistrationTest {
    private final Run.Result result = Run.of(new Script(
            WorldOptions.of(1),
            List.of(
                    new Step(new At(100), "a", new Script.StartWorkload(Workload.named("register"), View.PLAIN, 1)),
                    new Step(new Script.AtRequest(1), "a", new Script.InjectRequestFault(RequestFault.HELD, 0)),
                    new Step(new At(500), "a", new InjectFault(Fault.CUT_OFF_CLIENT, 0)),
                    new Step(new At(550), "a", new InjectFault(Fault.OTHERS_DELETE, 0)),
                    new Step(new At(600), "a", new InjectFault(Fault.RELEASE_HELD_REQUESTS, 0)))));

    @Test
    void lateCopy_createsTheKey_andTheClientWritesTheLatestValueAgain() {
        Journal.KeyLog registered = result.journal().registrations.get(0);
        assertThat(result.storeHistory().changes().filter(change -> change.key().equals(registered.key)))
                .extracting(change -> registered.indexOf(change.value()))
                .containsExactly(0, 1, 2, -1, 0, 2, -1);
        assertThat(result.violations()).isEmpty();
    }

    @Test
    void olderValue_thatOverwrites_isFound() {
        assertFinds(entry -> new Entry(
                entry.revision(),
                entry.time(),
                entry.origin(),
                entry.client(),
                entry.sentAt(),
                entry.changes().stream()
                        .map(change -> new Change(
                                change.revision(),
                                change.key(),
                                change.entry(),
                                change.previous().or(change::entry)))
                        .toList()));
    }

    @Test
    void olderValue_sentAfterTheUpdate_isFound() {
        assertFinds(entry -> with(entry, entry.origin(), entry.time()));
    }

    @Test
    void olderValue_afterItsOwnLeaseHasExpired_isFound() {
        assertFinds(entry -> entry.origin() == Origin.OTHERS ? with(entry, Origin.EXPIRY, entry.sentAt()) : entry);
    }

    private static Entry with(Entry entry, Origin origin, Duration sentAt) {
        return new Entry(entry.revision(), entry.time(), origin, entry.client(), sentAt, entry.changes());
    }

    private void assertFinds(UnaryOperator<Entry> forgery) {
        StoreHistory forged = new StoreHistory(
                result.storeHistory().entries().stream().map(forgery).toList(), Map.of(), 0);
        assertThat(Checker.violations(result.journal(), forged))
                .extracting(Checker.Violation::rule)
                .contains("an older value was written after a newer one");
    }
}
