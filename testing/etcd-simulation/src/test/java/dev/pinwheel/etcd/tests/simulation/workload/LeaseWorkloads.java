package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.Holding;
import dev.pinwheel.etcd.tests.simulation.history.Journal.KeyLog;
import dev.pinwheel.etcd.tests.simulation.history.Keys;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.AsyncBridge;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Exercises leases and registrations. */
final class LeaseWorkloads {

    private LeaseWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other("grant", actor -> {
                    Duration ttl = actor.ttl();
                    keep(actor, "grant", ttl, () -> leases(actor).grant(ttl));
                }),
                Workload.other("keepAlive", actor -> {
                    Duration ttl = actor.ttl();
                    long id = actor.call("grantOnce", 1, () -> leases(actor).grantOnce(ttl));
                    keep(actor, "keepAlive", ttl, () -> leases(actor).keepAlive(id));
                }),
                Workload.other("leaseByHand", LeaseWorkloads::byHand),
                Workload.other("register", LeaseWorkloads::register));
    }

    private static Leases leases(Actor actor) {
        Leases leases = actor.etcd().leases();
        return actor.view.futures()
                ? AsyncBridge.of(Leases.class, leases, actor.etcd().async().leases(), actor)
                : leases;
    }

    private static void keep(Actor actor, String name, Duration ttl, Callable<Lease> opener) {
        Call opening = actor.begin(name, 1);
        Lease lease = actor.make(opening, opener);
        Holding held = actor.hold(Holding.Kind.LEASE, opening, lease.id(), ttl, lease::isAlive);
        actor.journal.holdings.add(held);
        actor.journal.note(new Observations.ReportedTtl(lease.id(), lease.ttl()));
        lease.onLost(() -> held.onLost(actor.run.now()));
        try {
            KeyWorkloads.put(actor, KeyWorkloads.newPut(actor, actor.dataKey()).withLease(lease));
            actor.rest(actor.holdingTime());
        } finally {
            held.closing = actor.run.now();
            actor.close(actor.begin("close", 1), lease, lease::close);
        }
    }

    private static void byHand(Actor actor) {
        long id = actor.call("grantOnce", 1, () -> leases(actor).grantOnce(actor.ttl()));
        KeyWorkloads.put(actor, KeyWorkloads.newPut(actor, actor.dataKey()).withLease(id));
        actor.run("renew", 1, () -> leases(actor).renew(id));
        actor.call("timeToLive", 1, () -> leases(actor).timeToLive(id));
        actor.call("times", 1, () -> leases(actor).times(id));
        actor.call("list", 1, () -> leases(actor).list());
        actor.journal.revoked.put(id, actor.run.now());
        actor.run("revoke", 1, () -> leases(actor).revoke(id));
        actor.journal.note(new Observations.RevokedLease(id, actor.run.now()));
    }

    private static void register(Actor actor) {
        String name = Keys.service(actor.random.nextInt());
        KeyLog registered = new KeyLog(View.ROOT + name);
        actor.journal.registrations.add(registered);
        Call opening = announce(actor, registered, actor.begin("register", 3));
        Put put = Put.of(actor.view.key(name), opening.announces.orElseThrow());
        Duration ttl = actor.ttl();
        actor.journal.note(new Observations.RequestedTtl(opening.announces.orElseThrow(), ttl));
        Leases.Registration registration =
                actor.make(opening, () -> leases(actor).register(put, ttl));
        try {
            Call first = announce(actor, registered, actor.begin("update", 3));
            actor.attempt(first, () -> registration.update(first.announces.orElseThrow()));
            Call second = announce(actor, registered, actor.begin("update", 3));
            actor.attempt(second, () -> registration.update(Bytes.utf8(second.announces.orElseThrow())));
            actor.rest(actor.holdingTime());
        } finally {
            registered.closing = actor.run.now();
            actor.close(actor.begin("close", 1), registration, registration::close);
        }
    }

    /** Generates a unique value for the call to write, and adds the call to the key's log. */
    static Call announce(Actor actor, KeyLog registered, Call call) {
        call.announces = Optional.of(actor.run.newValue());
        registered.writes.add(call);
        return call;
    }
}
