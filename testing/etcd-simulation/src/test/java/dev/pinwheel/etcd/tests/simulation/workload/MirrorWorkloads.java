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
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Exercises mirror change listeners, including ones that throw or are removed early. */
final class MirrorWorkloads {

    private MirrorWorkloads() {}

    static List<Workload> all() {
        return List.of(Workload.other("keyChanges", MirrorWorkloads::keyChanges));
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
