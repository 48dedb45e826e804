package dev.pinwheel.etcd.tests.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.tests.simulation.world.Day;
import dev.pinwheel.etcd.tests.simulation.world.Job;
import dev.pinwheel.etcd.tests.simulation.world.Mishap;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.ExclusiveKey;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.lock.Locks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of hold tells its holder first, and has at most one holder (L1.2, L4, L6). */
class OneHolderTest {
    private static final Duration TTL = ofSeconds(15);
    private static final Duration MARGIN = ofMillis(1_500);

    private final List<String> events = new ArrayList<>();

    enum Kind {
        LOCK,
        LEADERSHIP,
        PERMIT,
        WRITER,
        EXCLUSIVE_KEY;

        Lock acquire(EtcdClient client) {
            return switch (this) {
                case LOCK -> client.locks().acquire("it");
                case LEADERSHIP -> client.elections().campaign("it", "me");
                case PERMIT -> Recipes.of(client).semaphore("it", 1).acquire();
                case WRITER -> Recipes.of(client).readWriteLock("it").acquireWrite();
                case EXCLUSIVE_KEY -> client.leases().openSession(TTL).claim(Put.of("it", "me"));
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostLease_isRevokedWhenItsHolderHasClosed(Kind kind) {
        run((world, client) -> {
            Lock lock = kind.acquire(client);
            loseByRenewals(world, lock);

            world.sleep(MARGIN.minusMillis(500));
            assertThat(keysOf(world)).hasSize(1);
            lock.close();
            world.sleep(ofMillis(50));

            assertThat(keysOf(world)).isEmpty();
        });
    }

    @Test
    void lostLease_isRevokedAfterTheMargin_ifOneHolderGoesOn() {
        run((world, client) -> {
            Session session = client.leases().openSession(TTL);
            Lock first = session.claim(Put.of("first", ""));
            world.keep(session.claim(Put.of("second", "")));
            loseByRenewals(world, first);
            first.close();

            world.sleep(MARGIN.minusMillis(100));
            assertThat(count(world, "Lease/LeaseRevoke")).isZero();
            world.sleep(ofMillis(110));

            assertThat(count(world, "Lease/LeaseRevoke")).isOne();
        });
    }

    @ParameterizedTest
    @EnumSource
    void slowLog_delaysNoNotice(Kind kind) {
        run((world, client) -> {
            CompletableFuture<Boolean> told = new CompletableFuture<>();
            world.keep(kind.acquire(client)).onLost(() -> told.complete(true));
            world.mishaps(request -> request.method().endsWith("KeepAlive") ? Mishap.REQUEST_SWALLOWED : Mishap.NONE);

            withLog(
                    line -> {
                        if (line.contains("was lost")) {
                            world.sleep(ofSeconds(1));
                        }
                    },
                    () -> assertThat(world.await(told, TTL.minus(MARGIN))).isTrue());
        });
    }

    @Test
    void blockedActions_holdUpNoOtherOne() {
        run((world, client) -> {
            Session session = client.leases().openSession(TTL);
            for (int i = 0; i < 70; i++) {
                world.keep(session.claim(Put.of("key " + i, ""))).onLost(() -> {
                    events.add("told");
                    world.sleep(ofSeconds(3));
                });
            }

            loseByRenewals(world, world.keep(session.claim(Put.of("last", ""))));
            world.sleep(ofMillis(10));

            assertThat(events).filteredOn("told"::equals).hasSize(70);
        });
    }

    @ParameterizedTest
    @EnumSource
    void overwrittenKey_isALoss_andOnlyAQueueDeletesIt(Kind kind) {
        run((world, client) -> {
            Lock lock = kind.acquire(client);
            world.sleep(ofSeconds(1));

            world.cluster().put(keysOf(world).get(0), "corrected");
            world.sleep(ofMillis(200));

            assertThat(events).containsExactly("lost it");
            assertThat(lock.isHeld()).isFalse();
            lock.close();
            assertThat(keysOf(world)).hasSize(kind == Kind.EXCLUSIVE_KEY ? 1 : 0);
        });
    }

    @ParameterizedTest
    @EnumSource
    void overwrittenKey_guardsNoWrite_beforeItsWatchTells(Kind kind) {
        run((world, client) -> {
            Lock lock = world.keep(kind.acquire(client));
            Kv guarded = client.kv().guardedBy(lock);
            world.mishaps(request -> request.method().startsWith("Watch") ? Mishap.REQUEST_SWALLOWED : Mishap.NONE);

            world.cluster().put(keysOf(world).get(0), "corrected");

            assertThatThrownBy(() -> guarded.put("data", "")).isInstanceOf(LockLostException.class);
            assertThat(keysOf(world)).doesNotContain("data");
        });
    }

    @Test
    void overwrittenKey_isFoundAndDeletedByAnEarlyClose() {
        run((world, client) -> {
            Lock lock = client.locks().acquire("it");
            world.cluster().put(keysOf(world).get(0), "corrected");

            assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class);
            assertThat(keysOf(world)).isEmpty();
        });
    }

    @Test
    void overwrittenKey_isDeletedByAReleaseThatIsRepeated() {
        run((world, client) -> {
            Lock lock = client.locks().acquire("it");
            world.cluster().put(keysOf(world).get(0), "corrected");
            onceFor(world, "a", () -> Mishap.REQUEST_LOST);

            lock.close();

            assertThat(keysOf(world)).isEmpty();
        });
    }

    @Test
    void overwrittenLeader_cannotProclaimItsKeyBack() {
        run((world, client) -> {
            Elections.Leadership leader = world.keep(client.elections().campaign("it", "me"));
            world.cluster().put(keysOf(world).get(0), "corrected");

            assertThatThrownBy(() -> leader.proclaim("me again")).isInstanceOf(LockLostException.class);
        });
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "EXCLUSIVE_KEY")
    void overwrittenWaiter_entersAgain_andLeavesNoKey(Kind kind) {
        run((world, client) -> {
            Lock holder = kind.acquire(world.client("b"));
            List<String> before = keysOf(world);
            Job<Lock> waiter = world.spawn("a", () -> kind.acquire(client));
            world.sleep(ofSeconds(1));
            assertThat(client.clientStats().locksWaiting()).isOne();

            keysOf(world).stream()
                    .filter(key -> !before.contains(key))
                    .forEach(key -> world.cluster().put(key, "corrected"));
            world.sleep(ofSeconds(1));
            holder.close();

            assertThat(world.await(waiter.result(), ofSeconds(1))).isTrue();
            assertThat(world.history().current().values()).singleElement().matches(key -> key.lease() != 0);
            waiter.result().join().close();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "LEADERSHIP"})
    void keyOverwrittenBeforeItsEntryIsRepeated_isDeleted(Kind kind) {
        run((world, client) -> {
            onceFor(world, "a", () -> {
                world.after(ofMillis(5), () -> world.cluster().put(keysOf(world).get(0), "corrected"));
                return Mishap.RESPONSE_SWALLOWED;
            });

            Lock lock = kind.acquire(client);

            assertThat(world.history().current().values()).singleElement().matches(key -> key.lease() != 0);
            lock.close();
        });
    }

    @Test
    void waiter_whoseWatchOvertakesItsLastLook_entersAgain() {
        run((world, client) -> {
            Duration minute = Duration.ofMinutes(1);
            EtcdClient patient = world.client("c", builder -> builder.responseTimeout(minute))
                    .withDeadline(minute);
            Lock holder = Kind.LEADERSHIP.acquire(client);
            Job<Lock> waiter = world.spawn("c", () -> world.keep(Kind.LEADERSHIP.acquire(patient)));
            world.sleep(ofSeconds(1));
            onceFor(world, "c", () -> {
                world.after(ofMillis(5), () -> world.cluster().deleteAll());
                return Mishap.RESPONSE_LATE;
            });

            holder.close();

            assertThat(world.await(waiter.result(), minute)).isTrue();
            assertThat(waiter.result().join().isHeld()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource
    void restoreThatNoWatchNotices_isFoundByARead(Kind kind) {
        run((world, client) -> {
            Lock lock = world.keep(kind.acquire(client));
            long backup = lock.fencingToken() - 1;
            world.sleep(ofSeconds(1));

            world.cluster().restore(backup);
            List.of("1", "2", "3").forEach(value -> world.cluster().put("data", value));

            assertThat(world.awaitUntil(() -> !lock.isHeld(), ofSeconds(31))).isTrue();
        });
    }

    @Test
    void chainedGuards_nameTheLockThatIsLost() {
        run((world, client) -> {
            Lock kept = world.keep(client.locks().acquire("kept"));
            Lock lost = world.keep(client.locks().acquire("taken"));
            world.cluster().put(keysOf(world).get(1), "corrected");

            assertThatThrownBy(() -> client.kv().guardedBy(kept).guardedBy(lost).put("data", ""))
                    .hasMessageStartingWith("the lock \"taken\" is no longer held");
            assertThat(kept.isHeld()).isTrue();
        });
    }

    @Test
    void ownRevocationById_losesTheLease() {
        run((world, client) -> {
            Lease lease = client.leases().grant(Duration.ofMinutes(10));
            lease.onLost(() -> events.add("told"));

            client.leases().revoke(lease.id());

            assertThat(lease.isAlive()).isFalse();
            assertThat(world.awaitUntil(() -> events.contains("told"), ofMillis(10)))
                    .isTrue();
        });
    }

    @Test
    void waitingClaim_sendsNothingForAnUpdate() {
        run((world, client) -> {
            ExclusiveKey key = (ExclusiveKey) Kind.EXCLUSIVE_KEY.acquire(world.client("b"));
            Job<Lock> waiter = world.spawn("a", () -> world.keep(Kind.EXCLUSIVE_KEY.acquire(client)));
            world.sleep(ofSeconds(1));
            long before = count(world, "KV/Txn");

            key.update("busy");
            world.sleep(ofSeconds(1));

            assertThat(count(world, "KV/Txn")).isEqualTo(before + 1);
            key.close();
            assertThat(world.await(waiter.result(), ofMillis(200))).isTrue();
        });
    }

    @Test
    void interruptedClaim_waitsForItsWrite_andNeedsNoMarker() {
        run((world, client) -> {
            Session session = world.keep(client.leases().openSession(TTL));
            Duration start = world.now();

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> session.tryClaim(Put.of("it", ""), Duration.ZERO))
                    .isInstanceOf(CallCancelledException.class);
            assertThat(Thread.interrupted()).isTrue();

            assertThat(world.now().minus(start)).isLessThan(Duration.ofNanos(100_000));
            world.sleep(ofSeconds(1));
            assertThat(keysOf(world)).isEmpty();
        });
    }

    @Test
    void keyThatIsClosedWithItsSession_isNotLost() {
        run((world, client) -> {
            Session session = client.leases().openSession(TTL);
            Lock key = session.claim(Put.of("it", ""));
            world.mishaps(request -> request.method().equals("KV/Txn") ? Mishap.REQUEST_LATE : Mishap.NONE);
            world.spawn("a", () -> {
                world.sleep(Duration.ofNanos(10_000));
                session.close();
                return true;
            });

            key.close();

            assertThat(events).isEmpty();
        });
    }

    @Test
    void deniedRelease_isRepeatedWhenTheRoleIsBack() {
        World.run(WorldOptions.of(1).withDays(Set.of(Day.LEAST_RIGHTS)), world -> {
            Lock lock = world.client("a").locks().acquire("app/it");
            world.cluster().setRole("a", false);
            lock.close();
            world.sleep(ofSeconds(1));
            assertThat(keysOf(world)).hasSize(1);

            world.cluster().setRole("a", true);

            assertThat(world.awaitUntil(() -> keysOf(world).isEmpty(), ofSeconds(4)))
                    .isTrue();
        });
    }

    @Test
    void release_whoseNewTokensAreRefused_isRepeated() {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            Lock lock = world.client("a").locks().acquire("it");
            world.mishaps(request -> {
                world.cluster().expireTokens();
                return Mishap.NONE;
            });
            lock.close();
            world.sleep(ofSeconds(2));
            assertThat(keysOf(world)).hasSize(1);

            world.mishaps(request -> Mishap.NONE);

            assertThat(world.awaitUntil(() -> keysOf(world).isEmpty(), ofSeconds(5)))
                    .isTrue();
        });
    }

    @Test
    void releases_whoseNewTokensAreRefused_takeTurns() {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            Locks locks = world.client("a").locks();
            List<Lock> held = IntStream.range(0, 20)
                    .mapToObj(i -> locks.acquire("it" + i))
                    .toList();
            AtomicInteger revocations = new AtomicInteger();
            world.mishaps(request -> {
                world.cluster().expireTokens();
                revocations.addAndGet(request.method().equals("Lease/LeaseRevoke") ? 1 : 0);
                return Mishap.NONE;
            });
            held.forEach(Lock::close);
            world.sleep(ofSeconds(5));
            revocations.set(0);

            world.sleep(ofSeconds(4));

            assertThat(revocations).hasValueBetween(1, 12);
        });
    }

    @Test
    @Tag("slow")
    void largeSessionOfAUser_isWarnedOfOnce() {
        World.run(WorldOptions.of(1).withLogin(true), world -> {
            Session session = world.keep(world.client("a").leases().openSession(TTL));

            withLog(
                    events::add,
                    () -> IntStream.range(0, 1_002).forEach(i -> world.keep(session.register(Put.of("key " + i, "")))));

            assertThat(events).singleElement().asString().startsWith("a session has more than 1000 keys");
        });
    }

    /** Lets no renewal through until the lease counts as lost. Other requests still work. */
    private static void loseByRenewals(World world, Lock lock) {
        CompletableFuture<Boolean> told = new CompletableFuture<>();
        lock.onLost(() -> told.complete(true));
        world.mishaps(request -> request.method().endsWith("KeepAlive") ? Mishap.REQUEST_SWALLOWED : Mishap.NONE);
        assertThat(world.await(told, TTL)).isTrue();
        assertThat(lock.isHeld()).isFalse();
        world.mishaps(request -> Mishap.NONE);
    }

    /** Lets something go wrong with the next transaction of a client. */
    private static void onceFor(World world, String client, Supplier<Mishap> mishap) {
        world.mishaps(request -> {
            if (!request.client().equals(client) || !request.method().equals("KV/Txn")) {
                return Mishap.NONE;
            }
            world.mishaps(later -> Mishap.NONE);
            return mishap.get();
        });
    }

    private static void withLog(Consumer<String> onWarning, Runnable scenario) {
        Logger log = Logger.getLogger("dev.pinwheel.etcd");
        Level level = log.getLevel();
        Filter filter = log.getFilter();
        try {
            log.setLevel(Level.WARNING);
            log.setFilter(line -> {
                onWarning.accept(line.getMessage());
                return false;
            });
            scenario.run();
        } finally {
            log.setFilter(filter);
            log.setLevel(level);
        }
    }

    private static long count(World world, String method) {
        return world.requests().stream()
                .filter(request -> request.method().equals(method))
                .count();
    }

    private static List<String> keysOf(World world) {
        return world.history().current().keySet().stream().map(Object::toString).toList();
    }

    private void run(BiConsumer<World, EtcdClient> scenario) {
        ClientListener listener = new ClientListener() {
            @Override
            public void lockLost(String name, String reason) {
                events.add("lost " + name);
            }
        };
        World.run(WorldOptions.of(1), world -> {
            scenario.accept(world, world.client("a", builder -> builder.listener(listener)));
            assertThat(world.uncaught()).isEmpty();
        });
    }
}
