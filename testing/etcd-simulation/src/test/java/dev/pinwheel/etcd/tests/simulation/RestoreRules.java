package dev.pinwheel.etcd.tests.simulation;

import static dev.pinwheel.etcd.tests.simulation.Judge.Promise.WATCHES_ARE_COMPLETE;

import dev.pinwheel.etcd.tests.simulation.Journal.Age;
import dev.pinwheel.etcd.tests.simulation.Journal.Delivery;
import dev.pinwheel.etcd.tests.simulation.Journal.Watched;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.List;

/**
 * Checks that watches and mirrors notice a restore (V4). They can if they had seen a revision that the restored store
 * does not reach again until the recovery.
 */
final class RestoreRules {
    private RestoreRules() {}

    static void check(Judge judge) {
        if (judge.journal.restored.hasCome()) {
            judge.journal.watches.forEach(watch -> check(judge, watch));
            judge.journal.notes(Age.class).stream()
                    .filter(told -> !told.moment().isBefore(judge.journal.releasing))
                    .forEach(told -> check(judge, told));
        }
    }

    private static void check(Judge judge, Watched watch) {
        Journal journal = judge.journal;
        long seen = watch.deliveries.stream()
                .filter(delivery -> delivery.moment().isBefore(journal.restored))
                .mapToLong(Delivery::position)
                .reduce(0, (earlier, later) -> later);
        boolean hasSnapshot = watch.deliveries.stream()
                .filter(delivery -> !delivery.moment().isBefore(journal.restored))
                .anyMatch(delivery -> delivery.event().orElse(null) instanceof WatchEvent.Snapshot);
        judge.require(
                seen <= journal.recovered.revision() || hasSnapshot || !journal.lasted(watch.opening, watch.closing),
                WATCHES_ARE_COMPLETE,
                "a watch reports no gap after a restore",
                watch,
                "it had seen revision " + seen);
    }

    private static void check(Judge judge, Age last) {
        Journal journal = judge.journal;
        long seen = journal.notes(Age.class).stream()
                .filter(told ->
                        told.opening().equals(last.opening()) && told.moment().isBefore(journal.restored))
                .reduce((earlier, later) -> later)
                .map(Age::entries)
                .orElse(List.of())
                .stream()
                .mapToLong(KeyValue::modRevision)
                .max()
                .orElse(0);
        Past past = judge.pastOf(last.opening());
        judge.require(
                seen <= journal.recovered.revision()
                        || past.between(
                                        journal.current.revision(),
                                        last.moment().revision())
                                .anyMatch(revision ->
                                        past.at(revision, last.range()).equals(last.entries())),
                WATCHES_ARE_COMPLETE,
                "a mirror keeps its copy from before a restore",
                last);
    }
}
