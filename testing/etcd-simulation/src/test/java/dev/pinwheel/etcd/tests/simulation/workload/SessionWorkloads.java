package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.KeyLog;
import dev.pinwheel.etcd.tests.simulation.history.Keys;
import dev.pinwheel.etcd.tests.simulation.history.Moment;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.Observations.DetachedLease;
import dev.pinwheel.etcd.tests.simulation.history.Observations.SessionRecord;
import dev.pinwheel.etcd.tests.simulation.history.Observations.StateSample;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.Run;
import dev.pinwheel.etcd.tests.simulation.run.ThrowingCallbacks;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lease.Session;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Exercises sessions with registered keys, and detached leases. */
final class SessionWorkloads {

    private SessionWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other(
                        "session", actor -> inSession(actor, (session, opened) -> register(actor, session, opened))),
                Workload.other("detach", SessionWorkloads::detach));
    }

    /** Opens a session, runs the work, and closes the session. */
    static void inSession(Actor actor, BiConsumer<Session, SessionRecord> work) {
        Call opening = actor.begin("openSession", 1);
        Duration ttl = actor.ttl();
        Session session = actor.make(opening, () -> actor.etcd().leases().openSession(ttl));
        SessionRecord opened = actor.journal.note(new SessionRecord(opening, ttl));
        session.onState(state -> {
            opened.heard.add(new StateSample(state, actor.run.now()));
            ThrowingCallbacks.when(opened.heard.size() % 2 == 0, opened.heard.size());
        });
        sample(actor.run, session, opened);
        try {
            work.accept(session, opened);
        } finally {
            opened.closing = actor.run.now();
            opened.keys.stream().filter(key -> !key.closing.hasCome()).forEach(key -> key.closing = opened.closing);
            actor.close(actor.begin("close", 1), session, session::close);
        }
    }

    /**
     * Polls the session state ten times a second. Some runs poll from the start, and others only after the cluster
     * recovers.
     */
    private static void sample(Run run, Session session, SessionRecord opened) {
        if (!opened.closing.hasCome() && !run.journal.released.hasCome()) {
            if (run.samplesSessions() || run.journal.recovered.hasCome()) {
                opened.samples.add(new StateSample(session.state(), run.now()));
            }
            run.testBed.after(Duration.ofMillis(100), () -> sample(run, session, opened));
        }
    }

    /**
     * Leaves three keys registered, so that the client can batch their writes. Along the way, it closes two
     * registrations and registers one of those keys again.
     */
    private static void register(Actor actor, Session session, SessionRecord opened) {
        String own = "sessions/" + actor.run.newValue() + "/";
        int service = actor.random.nextInt();
        for (String name : List.of(own + "brief", own + "again", Keys.service(service))) {
            actor.tryRun(() -> keep(actor, session, opened, name, name.startsWith(own)));
        }
        for (String name : List.of(own + "again", Keys.service(service + 1))) {
            actor.tryRun(() -> keep(actor, session, opened, name, false));
        }
        actor.rest(actor.random.nextInt(4) == 0 ? actor.holdingTime() : Duration.ofHours(1));
    }

    private static void keep(Actor actor, Session session, SessionRecord opened, String name, boolean closes) {
        KeyLog key = new KeyLog(View.ROOT + name);
        actor.journal.registrations.add(key);
        opened.keys.add(key);
        Call opening = LeaseWorkloads.announce(actor, key, actor.begin("register", 3));
        Put put = Put.of(actor.view.key(name), opening.announces.orElseThrow());
        actor.journal.note(new Observations.RequestedTtl(opening.announces.orElseThrow(), opened.ttl));
        // Treat the key as closed until register() succeeds, because the session deletes the key if the call fails.
        key.closing = opening.start;
        Registration registration = actor.make(opening, () -> session.register(put));
        key.closing = Moment.NEVER;
        if (actor.random.nextBoolean()) {
            Call update = LeaseWorkloads.announce(actor, key, actor.begin("update", 3));
            actor.attempt(update, () -> registration.update(Bytes.utf8(update.announces.orElseThrow())));
        }
        if (closes) {
            key.closing = actor.run.now();
            actor.close(actor.begin("close", 1), registration, registration::close);
        }
    }

    private static void detach(Actor actor) {
        Call opening = actor.begin("grant", 1);
        Lease lease = actor.make(opening, () -> actor.etcd().leases().grant(actor.ttl()));
        actor.rest(actor.holdingTime());
        if (actor.call("detach", 1, lease::detach)) {
            actor.journal.note(new DetachedLease(lease.id(), opening, actor.run.now()));
        }
        actor.close(actor.begin("close", 1), lease, lease::close);
    }
}
