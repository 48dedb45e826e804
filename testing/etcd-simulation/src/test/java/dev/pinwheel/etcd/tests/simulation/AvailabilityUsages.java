package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.ClientListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;

/** Waits for the cluster, and listens for its outages for some time. */
final class AvailabilityUsages {

    /** A call of {@code awaitAvailable}, whose limit is the time that it was given. */
    record Wait(Call call) {}

    record Report(boolean isAvailable, Moment moment) {}

    /** A listener that was added to a running client. */
    static final class Outages implements ClientListener {
        final Call adding;
        final List<Report> reports = new ArrayList<>();
        Moment removed = Moment.NEVER;
        private final Run run;

        Outages(Run run, Call adding) {
            this.run = run;
            this.adding = adding;
        }

        @Override
        public void unavailable(Duration since, String reason) {
            reports.add(new Report(false, run.now()));
        }

        @Override
        public void available(Duration after) {
            reports.add(new Report(true, run.now()));
        }
    }

    private AvailabilityUsages() {}

    static List<Usage> all() {
        return List.of(Usage.other("awaitAvailable", AvailabilityUsages::awaitAndListen));
    }

    private static void awaitAndListen(Actor actor) {
        Outages early = listen(actor);
        actor.goOnAfter(() -> await(actor, Duration.ofSeconds(actor.random.nextBoolean() ? 2 : 8)));
        Outages late = listen(actor);
        if (actor.random.nextBoolean()) {
            remove(actor, early);
        }
        await(actor, Duration.ofMinutes(10));
        actor.rest(actor.holdingTime());
        remove(actor, late);
    }

    private static void await(Actor actor, Duration atMost) {
        Call call =
                actor.journal.note(new Wait(actor.begin("awaitAvailable", 1))).call();
        call.limit = atMost;
        actor.make(call, Executors.callable(() -> actor.etcd().awaitAvailable(atMost)));
    }

    private static Outages listen(Actor actor) {
        Outages listener = actor.journal.note(new Outages(actor.run, actor.begin("addListener", 1)));
        actor.make(listener.adding, Executors.callable(() -> actor.etcd().addListener(listener)));
        return listener;
    }

    private static void remove(Actor actor, Outages listener) {
        actor.etcd().removeListener(listener);
        listener.removed = actor.run.now();
    }
}
