package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.ObservedValue;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.Observations.MirrorCallback;
import dev.pinwheel.etcd.tests.simulation.history.Observations.MirrorListenerLog;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.ThrowingCallbacks;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Exercises mirror change listeners, including ones that throw or are removed early. */
final class MirrorWorkloads {

    private MirrorWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other("keyChanges", MirrorWorkloads::keyChanges),
                Workload.other("awaitListeners", MirrorWorkloads::awaitListeners));
    }

    private static void keyChanges(Actor actor) {
        KeyRange range = actor.random.nextBoolean() ? actor.dataRange() : KeyRange.all();
        Call opening = WatchWorkloads.beginMirror(actor, range);
        try (Mirror mirror = actor.make(opening, () -> actor.kv().mirror(range))) {
            MirrorListenerLog first = listen(actor, opening, range, mirror);
            write(actor, "putAll");
            MirrorListenerLog second = listen(actor, opening, range, mirror);
            write(actor, "deleteRange");
            if (actor.random.nextBoolean()) {
                first.end().cancel(true);
            }
            write(actor, "commit");
            actor.rest(actor.holdingTime());
            actor.call("entries", 1, mirror::entries); // Aborts the workload if the mirror has stopped.
            ObservedValue last = WatchWorkloads.finalValue(actor, Observations.entriesAfter(second.calls()));
            WatchWorkloads.newObservedValues(
                            actor, opening, (storeHistory, revision) -> storeHistory.at(revision, range))
                    .add(last);
        }
    }

    /** Checks that both kinds of listener have seen the application's own write once the wait has ended (V5.12). */
    private static void awaitListeners(Actor actor) {
        KeyRange range = actor.dataRange();
        Call opening = WatchWorkloads.beginMirror(actor, range);
        try (Mirror mirror = actor.make(opening, () -> actor.kv().mirror(range))) {
            MirrorListenerLog keys = listen(actor, opening, range, mirror);
            AtomicReference<List<KeyValue>> entries = new AtomicReference<>(List.of());
            actor.run("onChange", 1, () -> mirror.onChange(entries::set));
            for (int round = 0; round < 3; round++) {
                WatchWorkloads.write(actor)
                        .ifPresent(position -> actor.attempt(actor.begin("awaitListeners", 1), () -> {
                            mirror.awaitListeners(position);
                            long now = actor.run.now().revision();
                            for (List<KeyValue> seen :
                                    List.of(entries.get(), Observations.entriesAfter(keys.calls()))) {
                                WatchWorkloads.newObservedValues(
                                                actor, opening, (history, revision) -> history.at(revision, range))
                                        .add(new ObservedValue(seen, position.revision(), now));
                            }
                        }));
            }
        }
    }

    private static MirrorListenerLog listen(Actor actor, Call opening, KeyRange range, Mirror mirror) {
        List<MirrorCallback> calls = new ArrayList<>();
        boolean throwsLater = actor.random.nextBoolean();
        CompletableFuture<Void> end = actor.call(
                "onKeyChanges",
                1,
                () -> mirror.onKeyChanges(changes -> {
                    calls.add(new MirrorCallback(changes, actor.run.now()));
                    ThrowingCallbacks.when(throwsLater && !changes.isInitial(), calls.size());
                }));
        return actor.journal.note(new MirrorListenerLog(opening, range, calls, end));
    }

    private static void write(Actor actor, String workload) {
        actor.tryRun(() -> Workload.named(workload).code().accept(actor));
    }
}
