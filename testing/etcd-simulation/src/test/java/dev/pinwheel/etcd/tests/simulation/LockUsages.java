package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.Journal.Holding;
import dev.pinwheel.etcd.tests.simulation.Journal.Registered;
import dev.pinwheel.etcd.tests.simulation.Journal.Sight;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.lock.Locks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Locks and elections. */
final class LockUsages {

    private LockUsages() {}

    static List<Usage> all() {
        return List.of(
                Usage.other("acquire", LockUsages::acquire),
                Usage.other("acquireAgain", LockUsages::acquireAgain),
                Usage.other("tryAcquire", actor -> tryAcquire(actor, actor.ttl(), actor.holdingTime())),
                Usage.other("whileHeld", LockUsages::whileHeld),
                Usage.other("whileHeldInBackground", LockUsages::inBackground),
                Usage.other("campaign", LockUsages::campaign),
                Usage.other("lead", LockUsages::lead),
                Usage.other("observe", LockUsages::observe));
    }

    private static Locks locks(Actor actor, Duration ttl) {
        Locks locks = actor.etcd().locks().withTtl(ttl);
        return actor.view.futures()
                ? AsyncBridge.of(
                        Locks.class, locks, actor.etcd().async().locks().withTtl(ttl), actor)
                : locks;
    }

    private static Elections elections(Actor actor, Duration ttl) {
        Elections elections = actor.etcd().elections().withTtl(ttl);
        return actor.view.futures()
                ? AsyncBridge.of(
                        Elections.class,
                        elections,
                        actor.etcd().async().elections().withTtl(ttl),
                        actor)
                : elections;
    }

    private static Call contend(Actor actor, String method, int deadlines, String name) {
        Call call = actor.begin(method, deadlines);
        call.contendsFor = Optional.of(View.ROOT + name);
        return call;
    }

    static void acquire(Actor actor) {
        holding(actor, Keys.LOCK, lock -> actor.rest(actor.holdingTime()));
    }

    /** Acquires a lock, runs the work, and releases the lock. */
    static void holding(Actor actor, String name, Consumer<Lock> work) {
        holding(actor, name, actor.ttl(), work);
    }

    private static void holding(Actor actor, String name, Duration ttl, Consumer<Lock> work) {
        Call call = contend(actor, "acquire", 0, name);
        use(actor, call, ttl, actor.make(call, () -> locks(actor, ttl).acquire(actor.view.key(name))), work);
    }

    private static void use(Actor actor, Call opening, Duration ttl, Lock lock, Consumer<Lock> work) {
        Optional<Holding> held = note(actor, opening, ttl, lock);
        try {
            held.ifPresent(noted -> work.accept(lock));
        } finally {
            Call closing = actor.begin("close", 2);
            held.ifPresent(noted -> {
                noted.closing = closing.start;
                noted.closingCall = Optional.of(closing);
            });
            actor.close(closing, lock, lock::close);
        }
    }

    /** Notes a lock in the journal, unless it is lost already. */
    private static Optional<Holding> note(Actor actor, Call opening, Duration ttl, Lock lock) {
        Optional<Holding> held = actor.hold(Holding.Kind.LOCK, opening, ttl, lock);
        held.ifPresent(actor.journal.holdings::add);
        return held;
    }

    /** The holds can share a lease. The last one keeps it alive, and with it any key that the others have left. */
    private static void acquireAgain(Actor actor) {
        Duration ttl = actor.ttl();
        Duration moment = Duration.ofMillis(5);
        actor.goOnAfter(() -> holding(actor, Keys.LOCK, ttl, lock -> actor.rest(moment)));
        actor.goOnAfter(() -> holding(actor, Keys.LOCK, ttl, lock -> actor.rest(moment.multipliedBy(20))));
        actor.goOnAfter(() -> tryAcquire(actor, ttl, moment));
        holding(actor, Keys.LOCK + "-last", ttl, lock -> actor.rest(Duration.ofHours(1)));
    }

    private static void tryAcquire(Actor actor, Duration ttl, Duration holdingTime) {
        Duration atMost = Duration.ofSeconds(actor.random.nextInt(2) * 3L);
        Call call = contend(actor, "tryAcquire", 5, Keys.LOCK);
        call.minWait = atMost;
        if (actor.journal.wasServed(actor.client)) {
            call.limit = atMost.plusSeconds(10);
        }
        Optional<Lock> acquired =
                actor.make(call, () -> locks(actor, ttl).tryAcquire(actor.view.key(Keys.LOCK), atMost));
        call.hasGivenUp = acquired.isEmpty();
        acquired.ifPresent(lock -> use(actor, call, ttl, lock, held -> actor.rest(holdingTime)));
    }

    private static void whileHeld(Actor actor) {
        Duration ttl = actor.ttl();
        Call call = contend(actor, "whileHeld", 0, Keys.LOCK);
        actor.make(
                call,
                () -> locks(actor, ttl).whileHeld(actor.view.key(Keys.LOCK), lock -> work(actor, call, ttl, lock)));
    }

    /** Runs a blocking method through {@code async().call}, whose cancellation has to reach that method. */
    private static void inBackground(Actor actor) {
        CompletableFuture<Boolean> end =
                actor.call("call", 1, () -> actor.etcd().async().call(etcd -> actor.goOnAfter(() -> whileHeld(actor))));
        actor.call("await", 0, () -> actor.await(end));
    }

    private static void lead(Actor actor) {
        Duration ttl = actor.ttl();
        Call call = contend(actor, "lead", 0, Keys.ELECTION);
        String value = actor.run.newValue();
        actor.make(
                call,
                Executors.callable(() -> elections(actor, ttl)
                        .lead(actor.view.key(Keys.ELECTION), value, leadership -> work(actor, call, ttl, leadership))));
    }

    /** The job of a holder, on a thread of the client. */
    private static boolean work(Actor actor, Call call, Duration ttl, Lock lock) {
        Optional<Holding> held = note(actor, call, ttl, lock);
        held.ifPresent(noted -> noted.hasJob = true);
        boolean isComplete = actor.rest(actor.holdingTime());
        held.ifPresent(noted -> {
            noted.closing = actor.run.now();
            noted.isLostAtEndOfJob = !lock.isHeld();
        });
        return isComplete;
    }

    static void campaign(Actor actor) {
        Duration ttl = actor.ttl();
        Registered candidate = new Registered(View.ROOT + Keys.ELECTION);
        actor.journal.registrations.add(candidate);
        Call call = LeaseUsages.announce(actor, candidate, contend(actor, "campaign", 0, Keys.ELECTION));
        Elections.Leadership leadership = actor.make(
                call,
                () -> elections(actor, ttl).campaign(actor.view.key(Keys.ELECTION), call.announces.orElseThrow()));
        use(actor, call, ttl, leadership, lock -> {
            for (int i = 0; i < 2; i++) {
                Call proclaim = LeaseUsages.announce(actor, candidate, actor.begin("proclaim", 2));
                actor.attempt(proclaim, () -> leadership.proclaim(proclaim.announces.orElseThrow()));
            }
            actor.rest(actor.holdingTime());
        });
    }

    private static void observe(Actor actor) {
        String name = actor.view.key(Keys.ELECTION);
        Elections elections = elections(actor, actor.ttl());
        Journal.Truth leader = (past, revision) ->
                past.queue(revision, name).stream().findFirst().map(KeyValue::value);
        Call read = actor.begin("leader", 1);
        Optional<String> value = actor.make(read, () -> elections.leader(name));
        WatchUsages.newCopy(actor, read, leader).add(new Sight(value, read.start.revision(), read.end.revision()));

        Call call = actor.begin("observe", 1);
        List<Sight> heard = WatchUsages.newCopy(actor, call, leader);
        Elections.Observation observation = actor.make(
                call,
                () -> elections.observe(
                        name,
                        current -> heard.add(new Sight(
                                current, call.start.revision(), actor.run.now().revision()))));
        actor.rest(actor.holdingTime());
        heard.add(WatchUsages.finalSight(actor, heard.get(heard.size() - 1).value()));
        observation.close();
    }
}
