package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.recipes.EtcdReadWriteLock;
import dev.pinwheel.etcd.recipes.EtcdReentrantLock;
import dev.pinwheel.etcd.recipes.EtcdSemaphore;
import dev.pinwheel.etcd.recipes.Permit;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.recipes.Sequence;
import dev.pinwheel.etcd.recipes.Shard;
import dev.pinwheel.etcd.recipes.Worker;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.Holding;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold;
import dev.pinwheel.etcd.tests.simulation.history.RecipeHold.Kind;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.ThrowingCallbacks;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Exercises the recipes. They have no asynchronous API, so asynchronous runs differ only in how they make guarded
 * writes.
 */
final class RecipeWorkloads {

    /** How long a shard's job keeps running after it is interrupted. */
    private static final Duration TIME_TO_STOP = Duration.ofMillis(20);

    private RecipeWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other("reentrantLock", RecipeWorkloads::reentrantLock),
                Workload.other("readWriteLock", RecipeWorkloads::readWriteLock),
                Workload.other("semaphore", RecipeWorkloads::semaphore),
                Workload.other("shards", RecipeWorkloads::shards),
                Workload.other("sequence", RecipeWorkloads::sequence));
    }

    private static Recipes recipes(Actor actor, Duration ttl) {
        return Recipes.of(actor.etcd()).withTtl(ttl);
    }

    /** Returns a random timeout: zero, 3 s, or empty to wait indefinitely. */
    private static Optional<Duration> atMost(Actor actor) {
        int choice = actor.random.nextInt(4);
        return choice < 2 ? Optional.of(Duration.ofSeconds(choice * 3L)) : Optional.empty();
    }

    private static Call request(Actor actor, Kind kind, Optional<Duration> atMost) {
        Call call = atMost.isPresent() ? actor.begin("tryAcquire", 5) : actor.begin("acquire", 0);
        call.minWait = atMost.orElse(Duration.ZERO);
        if (atMost.isPresent() && actor.journal.wasServed(actor.client)) {
            call.limit = atMost.get().plusSeconds(10);
        }
        return actor.journal.note(new RecipeHold.Request(kind, call)).call();
    }

    private static void reentrantLock(Actor actor) {
        Duration ttl = actor.ttl();
        EtcdReentrantLock lock = recipes(actor, ttl).reentrantLock(actor.view.key(Kind.REENTRANT.recipe));
        Optional<Duration> atMost = atMost(actor);
        Call call = request(actor, Kind.REENTRANT, atMost);
        call.hasGivenUp = !actor.make(call, () -> {
            if (atMost.isPresent()) {
                return atMost.get().isZero()
                        ? lock.tryLock()
                        : lock.tryLock(atMost.get().toSeconds(), TimeUnit.SECONDS);
            } else if (actor.random.nextBoolean()) {
                lock.lockInterruptibly();
            } else {
                call.limit = Duration.ofHours(1); // lock() ignores cancellation.
                lock.lock();
            }
            return true;
        });
        if (lock.isHeldByCurrentThread()) {
            Optional<RecipeHold> hold = note(actor, Kind.REENTRANT, 0, call, ttl, lock.held());
            try {
                if (actor.attempt(actor.begin("lock", 1), lock::lock)) {
                    actor.run("unlock", 1, lock::unlock);
                }
                hold.ifPresent(noted -> work(actor, noted, lock.held(), actor.holdingTime()));
            } finally {
                hold.ifPresent(noted -> noted.holding().closing = actor.run.now());
                actor.run("unlock", 2, lock::unlock);
            }
        }
    }

    static void readWriteLock(Actor actor) {
        Duration ttl = actor.ttl();
        EtcdReadWriteLock lock = recipes(actor, ttl).readWriteLock(actor.view.key(Kind.READ.recipe));
        if (actor.random.nextBoolean()) {
            hold(actor, Kind.READ, ttl, lock::acquireRead, lock::tryAcquireRead, () -> {});
        } else {
            hold(actor, Kind.WRITE, ttl, lock::acquireWrite, lock::tryAcquireWrite, () -> {});
        }
    }

    private static EtcdSemaphore semaphoreOf(Actor actor, Duration ttl) {
        return recipes(actor, ttl).semaphore(actor.view.key(Kind.PERMIT.recipe), RecipeHold.PERMITS);
    }

    static void onePermit(Actor actor) {
        Duration ttl = actor.ttl();
        EtcdSemaphore semaphore = semaphoreOf(actor, ttl);
        hold(actor, Kind.PERMIT, ttl, semaphore::acquire, semaphore::tryAcquire, () -> {});
    }

    /**
     * Acquires a permit and usually requests a second one, so that two applications are enough to exhaust the
     * semaphore.
     */
    private static void semaphore(Actor actor) {
        Duration ttl = actor.ttl();
        EtcdSemaphore semaphore = semaphoreOf(actor, ttl);
        hold(actor, Kind.PERMIT, ttl, semaphore::acquire, semaphore::tryAcquire, () -> {
            if (actor.random.nextInt(4) != 0) {
                Duration atMost = Duration.ofSeconds(3);
                Call call = request(actor, Kind.PERMIT, Optional.of(atMost));
                actor.tryRun(() -> use(actor, Kind.PERMIT, ttl, call, () -> semaphore.tryAcquire(atMost), () -> {}));
            }
        });
    }

    private static <L extends Lock> void hold(
            Actor actor,
            Kind kind,
            Duration ttl,
            Supplier<L> acquire,
            Function<Duration, Optional<L>> tryAcquire,
            Runnable inside) {
        Optional<Duration> atMost = atMost(actor);
        Supplier<Optional<L>> attempt = () -> atMost.map(tryAcquire).orElseGet(() -> Optional.of(acquire.get()));
        use(actor, kind, ttl, request(actor, kind, atMost), attempt, inside);
    }

    private static <L extends Lock> void use(
            Actor actor, Kind kind, Duration ttl, Call call, Supplier<Optional<L>> attempt, Runnable inside) {
        Optional<L> acquired = actor.make(call, attempt::get);
        call.hasGivenUp = acquired.isEmpty();
        acquired.ifPresent(lock -> {
            int number = lock instanceof Permit permit ? permit.number() : 0;
            Optional<RecipeHold> hold = note(actor, kind, number, call, ttl, lock);
            try {
                inside.run();
                hold.ifPresent(noted -> work(actor, noted, lock, actor.holdingTime()));
            } finally {
                hold.ifPresent(noted -> noted.holding().closing = actor.run.now());
                actor.close(actor.begin("close", 2), lock, lock::close);
            }
        });
    }

    private static void shards(Actor actor) {
        Duration ttl = actor.ttl();
        Call call = actor.begin("shards", 0);
        Shard.Job job = shard -> {
            Optional<RecipeHold> hold = note(actor, Kind.SHARD, shard.number(), call, ttl, shard);
            actor.run.testBed.await(new CompletableFuture<>(), Duration.ofHours(1));
            Thread.interrupted();
            actor.run.testBed.sleep(TIME_TO_STOP);
            Thread.interrupted();
            hold.ifPresent(noted -> {
                noted.holding().ask(actor.run.now());
                noted.holding().closing = actor.run.now();
                save(actor, noted, shard);
            });
            ThrowingCallbacks.when(shard.number() == 1, shard.number());
        };
        Worker worker = actor.make(
                call, () -> recipes(actor, ttl).shards(actor.view.key(Kind.SHARD.recipe), RecipeHold.SHARDS, job));
        RecipeHold.Joined joined = actor.journal.note(new RecipeHold.Joined(call, new ArrayList<>()));
        actor.rest(actor.holdingTime());
        Call closing = actor.begin("close", 4);
        joined.closings().add(closing);
        actor.close(closing, worker, worker::close);
    }

    /**
     * Makes a shard job's final write. The write is not recorded as a call in the journal, because losing the shard can
     * interrupt it.
     */
    private static void save(Actor actor, RecipeHold hold, Shard shard) {
        String value = actor.run.newValue();
        hold.writes().add(value);
        actor.etcd().kv().guardedBy(shard).put(actor.view.key(RecipeHold.RESULT), value);
    }

    private static void sequence(Actor actor) {
        Sequence sequence = recipes(actor, actor.ttl()).sequence(actor.view.key(RecipeHold.SEQUENCE), 2);
        List<Long> numbers = new ArrayList<>();
        actor.journal.note(new RecipeHold.SequenceNumbers(actor.client, numbers));
        for (int i = 0; i < 5; i++) {
            Call next = actor.begin("next", 1);
            actor.journal.note(
                    new RecipeHold.SequenceCall(next, numbers.isEmpty() ? 0 : numbers.get(numbers.size() - 1)));
            actor.attempt(next, () -> numbers.add(sequence.next()));
        }
    }

    /** Writes before and after a pause, without checking whether the lock is still held. */
    private static void work(Actor actor, RecipeHold hold, Lock lock, Duration time) {
        write(actor, hold, lock);
        actor.rest(time);
        write(actor, hold, lock);
    }

    private static void write(Actor actor, RecipeHold hold, Lock lock) {
        String value = actor.run.newValue();
        hold.writes().add(value);
        actor.attempt(
                actor.begin("guardedPut", 1),
                () -> actor.kv().guardedBy(lock).put(actor.view.key(RecipeHold.RESULT), value));
    }

    /** Records the acquired lock in the journal, unless it has already been lost. */
    private static Optional<RecipeHold> note(Actor actor, Kind kind, int number, Call call, Duration ttl, Lock lock) {
        return actor.hold(kind == Kind.SHARD ? Holding.Kind.SHARD : Holding.Kind.RECIPE, call, ttl, lock)
                .map(held -> actor.journal.note(new RecipeHold(kind, number, held, new ArrayList<>())));
    }
}
