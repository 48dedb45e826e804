package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.Holding;
import dev.pinwheel.etcd.tests.simulation.history.View;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.lock.Locks;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Acquires and releases locks for an actor, and records that in the journal. */
public final class LockCalls {

    private LockCalls() {}

    public static Locks locks(Actor actor, Duration ttl) {
        Locks locks = actor.etcd().locks().withTtl(ttl);
        return actor.view.futures()
                ? AsyncBridge.of(
                        Locks.class, locks, actor.etcd().async().locks().withTtl(ttl), actor)
                : locks;
    }

    public static Call contend(Actor actor, String method, int deadlines, String name) {
        Call call = actor.begin(method, deadlines);
        call.contendsFor = Optional.of(View.ROOT + name);
        return call;
    }

    /** Acquires a lock, runs the work, and releases the lock. */
    public static void holding(Actor actor, String name, Consumer<Lock> work) {
        holding(actor, name, actor.ttl(), work);
    }

    public static void holding(Actor actor, String name, Duration ttl, Consumer<Lock> work) {
        Call call = contend(actor, "acquire", 0, name);
        use(actor, call, ttl, actor.make(call, () -> locks(actor, ttl).acquire(actor.view.key(name))), work);
    }

    public static void use(Actor actor, Call opening, Duration ttl, Lock lock, Consumer<Lock> work) {
        Optional<Holding> held = note(actor, opening, ttl, lock);
        try {
            held.ifPresent(_ -> work.accept(lock));
        } finally {
            Call closing = actor.begin("close", 2);
            held.ifPresent(noted -> {
                noted.closing = closing.start;
                noted.closingCall = Optional.of(closing);
            });
            actor.close(closing, lock, lock::close);
        }
    }

    /** Records a lock in the journal, unless it is already lost. */
    public static Optional<Holding> note(Actor actor, Call opening, Duration ttl, Lock lock) {
        Optional<Holding> held = actor.hold(Holding.Kind.LOCK, opening, ttl, lock);
        held.ifPresent(actor.journal.holdings::add);
        return held;
    }
}
