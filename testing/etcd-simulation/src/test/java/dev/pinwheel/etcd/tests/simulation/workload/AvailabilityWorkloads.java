package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Observations.AvailabilityWait;
import dev.pinwheel.etcd.tests.simulation.history.Observations.OutageListener;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;

/** Exercises {@code awaitAvailable} and outage listeners. */
final class AvailabilityWorkloads {

    private AvailabilityWorkloads() {}

    static List<Workload> all() {
        return List.of(Workload.other("awaitAvailable", AvailabilityWorkloads::awaitAndListen));
    }

    private static void awaitAndListen(Actor actor) {
        OutageListener early = listen(actor);
        actor.tryRun(() -> await(actor, Duration.ofSeconds(actor.random.nextBoolean() ? 2 : 8)));
        OutageListener late = listen(actor);
        if (actor.random.nextBoolean()) {
            remove(actor, early);
        }
        await(actor, Duration.ofMinutes(10));
        actor.rest(actor.holdingTime());
        remove(actor, late);
    }

    private static void await(Actor actor, Duration atMost) {
        Call call = actor.journal
                .note(new AvailabilityWait(actor.begin("awaitAvailable", 1)))
                .call();
        call.limit = atMost;
        actor.make(call, Executors.callable(() -> actor.etcd().awaitAvailable(atMost)));
    }

    private static OutageListener listen(Actor actor) {
        OutageListener listener = actor.journal.note(new OutageListener(actor.run::now, actor.begin("addListener", 1)));
        actor.make(listener.adding, Executors.callable(() -> actor.etcd().addListener(listener)));
        return listener;
    }

    private static void remove(Actor actor, OutageListener listener) {
        actor.etcd().removeListener(listener);
        listener.removed = actor.run.now();
    }
}
