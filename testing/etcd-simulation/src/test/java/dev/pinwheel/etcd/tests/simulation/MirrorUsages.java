package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.tests.simulation.Journal.Sight;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Listeners of the changes of a mirror. Some throw, and some are removed early. */
final class MirrorUsages {

    /** One call of a listener. */
    record Heard(Mirror.Changes changes, Moment moment) {}

    /** A listener, with the future that ends it. */
    record Listening(Call opening, KeyRange range, List<Heard> calls, CompletableFuture<Void> end) {}

    private MirrorUsages() {}

    static List<Usage> all() {
        return List.of(Usage.other("keyChanges", MirrorUsages::keyChanges));
    }

    private static void keyChanges(Actor actor) {
        KeyRange range = actor.random.nextBoolean() ? actor.dataRange() : KeyRange.all();
        Call opening = WatchUsages.beginMirror(actor, range);
        try (Mirror mirror = actor.make(opening, () -> actor.kv().mirror(range))) {
            Listening first = listen(actor, opening, range, mirror);
            write(actor, "putAll");
            Listening second = listen(actor, opening, range, mirror);
            write(actor, "deleteRange");
            if (actor.random.nextBoolean()) {
                first.end().cancel(true);
            }
            write(actor, "commit");
            actor.rest(actor.holdingTime());
            actor.call("entries", 1, mirror::entries); // Stops the usage if the mirror has ended.
            Sight last = WatchUsages.finalSight(actor, entriesAfter(second.calls()));
            WatchUsages.newCopy(actor, opening, (past, revision) -> past.at(revision, range))
                    .add(last);
        }
    }

    private static Listening listen(Actor actor, Call opening, KeyRange range, Mirror mirror) {
        List<Heard> calls = new ArrayList<>();
        boolean throwsLater = actor.random.nextBoolean();
        CompletableFuture<Void> end = actor.call(
                "onKeyChanges",
                1,
                () -> mirror.onKeyChanges(changes -> {
                    calls.add(new Heard(changes, actor.run.now()));
                    Throwing.when(throwsLater && !changes.isInitial(), calls.size());
                }));
        return actor.journal.note(new Listening(opening, range, calls, end));
    }

    private static void write(Actor actor, String usage) {
        actor.goOnAfter(() -> Usage.named(usage).code().accept(actor));
    }

    /** Returns the entries of an application that has applied these calls. */
    static List<KeyValue> entriesAfter(List<Heard> calls) {
        SortedMap<Bytes, KeyValue> entries = new TreeMap<>();
        calls.stream()
                .flatMap(call -> call.changes().keys().stream())
                .forEach(change -> entries.compute(
                        change.entry().keyBytes(),
                        (key, old) -> change instanceof KeyChange.Removed ? null : change.entry()));
        return List.copyOf(entries.values());
    }
}
