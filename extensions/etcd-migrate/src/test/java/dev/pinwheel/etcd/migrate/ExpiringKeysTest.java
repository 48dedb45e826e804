package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests verifying a migration that uses --ttl while keys keep expiring. */
@Tag("slow")
class ExpiringKeysTest extends WithCluster {
    private static final int SESSIONS = 6;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final SetOptions DIRECTORY = SetOptions.dir().withPrevExist(PrevExist.YES);

    private final MigrationPlan withTtl = plan.keysWithTtl(KeysWithTtl.LEASE);
    private int expired;

    /** The points during verification at which a test can inject an action. */
    private enum Point {
        AFTER_V2_READ,
        BEFORE_V3_SCAN,
        BEFORE_RECORD
    }

    @BeforeEach
    void fill() {
        set("a=1", "d/b=1");
        IntStream.range(0, SESSIONS).forEach(i -> keys.set("/app/s" + i, "1", SetOptions.ttl(HOUR)));
    }

    @Test
    void keysExpireAtEveryPoint_areNotDifferences() {
        follow(withTtl);

        Comparison found = verify(_ -> expireAndAwaitCopy());

        assertThat(found.isEqual()).isTrue();
        assertThat(plan.deleteSource().keysDeleted()).isEqualTo(2);
    }

    @Test
    void keysExpireBeforeEachRecord_nextToAnUnrelatedLeasedKey_allowTheDeletion() {
        kv.put(Put.of("/app/other", "1").withTtl(HOUR));
        follow(withTtl.overwrite());

        Comparison found = verify(point -> {
            if (point == Point.BEFORE_RECORD) {
                expireAndAwaitCopy();
            }
        });

        assertThat(found.extra()).containsExactly("/app/other");
        assertThat(plan.deleteSource().keysDeleted()).isEqualTo(2);
    }

    @Test
    void expiredKey_isExtraOnlyIfNoCopyDeletesIt() {
        follow(withTtl).close();
        expire();
        assertThat(plan.verify().extra()).containsExactly("/app/s0");
        AtomicInteger scans = new AtomicInteger();

        Comparison found = verify(point -> {
            if (point == Point.BEFORE_V3_SCAN && scans.incrementAndGet() == 2) {
                follow(withTtl);
            }
        });

        assertThat(found.isEqual()).isTrue();
    }

    @Test
    void missingKeyThatHasNotExpired_isADifference() {
        follow(withTtl).close();
        keys.set("/app/late", "1", SetOptions.ttl(HOUR));
        keys.set("/app/s0", "2", SetOptions.ttl(HOUR));

        Comparison found = plan.verify();

        assertThat(found.missing()).containsExactly("/app/late");
        assertThat(found.different()).containsExactly("/app/s0");
        assertRefused(plan::deleteSource, "Run --verify first");
    }

    @Test
    void laggingCopyWritesAnOldValueAfterTheScan_allowsNoDeletion() {
        CompletableFuture<Txn> inFlight = new CompletableFuture<>();
        AtomicBoolean crashes = new AtomicBoolean();
        V2Migration copy = follow(committingWith(txn -> {
                    if (crashes.get()) {
                        inFlight.complete(txn);
                        throw new MigrationException("crash");
                    }
                    return kv.commit(txn);
                })
                .keysWithTtl(KeysWithTtl.LEASE));
        crashes.set(true);
        set("a=2");
        assertRefused(() -> copy.followFor(LIMIT), "crash");
        set("a=1");

        Comparison found = verify(point -> {
            if (point == Point.BEFORE_RECORD && crashes.getAndSet(false)) {
                assertThat(kv.commit(inFlight.join()).succeeded()).isTrue();
            }
        });

        assertThat(found.different()).containsExactly("/app/a");
        assertRefused(plan::deleteSource, "Run --verify first");
    }

    @Test
    void keyExpiresInV2_butIsPermanentInV3_isADifference() {
        follow(withTtl).close();
        keys.set("/app/a", "2", SetOptions.ttl(HOUR));

        Comparison found = verify(once(Point.AFTER_V2_READ, () -> expire("/app/a")));

        assertThat(found.different()).containsExactly("/app/a");
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("pinwheel.migrate.seeds", 10));
    }

    /** The migration runs only at fixed points in this test, so each seed is reproducible. */
    @ParameterizedTest
    @MethodSource("seeds")
    void strayWriter_losesNoKeyThatIsMissingOrDifferentInV3(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        set("untouched=1", "changed=1", "ttlBefore/k=1", "ttlAfter/k=1");
        keys.set("/app/ttlBefore", "", DIRECTORY.withTtl(HOUR));
        assertEachUncopiedWriteBlocksTheDeletion(random);

        follow(withTtl).close();
        assertThat(verifyWhileDisturbed(random).isEqual()).isTrue();
        // For half of the seeds, copy again after verifying, which forces deleteSource() to recheck v3.
        if (seed % 2 == 0) {
            keys.set("/app/ttlAfter", "", DIRECTORY.withTtl(HOUR));
            expire();
            follow(withTtl).close();
            keys.set("/app/ttlAfter", "", DIRECTORY);
        }
        keys.set("/app/ttlBefore", "", DIRECTORY);
        set("changed=last");
        writeStray(random);
        Map<String, String> deleted = inV2();

        plan.deleteSource();

        deleted.keySet().removeAll(inV2().keySet());
        assertThat(deleted).containsKey("/app/untouched");
        deleted.forEach((path, value) -> assertThat(kv.get(path)).as(path).hasValueSatisfying(copied -> {
            assertThat(copied.value()).isEqualTo(value);
            assertThat(copied.leaseId()).isZero();
        }));
    }

    /** Tests one write at a time, because a single detected difference is enough to block the deletion. */
    private void assertEachUncopiedWriteBlocksTheDeletion(SplittableRandom random) {
        List<Runnable> writes = new ArrayList<>(List.of(
                () -> set("added=1"),
                () -> set("changed=2"),
                () -> set("s4=1"), // Only removes the TTL.
                () -> keys.set("/app/s5", "2", SetOptions.ttl(HOUR)),
                () -> set("ttlBefore/added=1")));
        while (!writes.isEmpty()) {
            follow(withTtl).close();
            writes.remove(random.nextInt(writes.size())).run();

            verifyWhileDisturbed(random);

            assertRefused(plan::deleteSource, "Run --verify first");
        }
    }

    /** Runs a verification during which random v2 writes happen and an uncopied key expires. */
    private Comparison verifyWhileDisturbed(SplittableRandom random) {
        keys.set("/app/brief", "1", SetOptions.ttl(HOUR));
        Point expiry = random.nextBoolean() ? Point.AFTER_V2_READ : Point.BEFORE_V3_SCAN;
        return verify(once(expiry, () -> expire("/app/brief")).andThen(_ -> writeStray(random)));
    }

    private void writeStray(SplittableRandom random) {
        String path = List.of("/app/a", "/app/d/b", "/app/d/c", "/app/new").get(random.nextInt(4));
        String value = String.valueOf(random.nextInt(1, 3));
        switch (random.nextInt(5)) {
            case 0 -> keys.set("/app/d", "", DIRECTORY.withTtl(HOUR));
            case 1 -> keys.set("/app/d", "", DIRECTORY);
            case 2 -> keys.set(path, value, SetOptions.ttl(HOUR));
            default -> keys.set(path, value);
        }
    }

    private static Consumer<Point> once(Point when, Runnable action) {
        AtomicBoolean hasRun = new AtomicBoolean();
        return point -> {
            if (point == when && !hasRun.getAndSet(true)) {
                action.run();
            }
        };
    }

    private Map<String, String> inV2() {
        Map<String, String> values = new HashMap<>();
        collect(keys.get("/", GetOptions.recursive()).node(), values);
        return values;
    }

    private static void collect(Node node, Map<String, String> values) {
        node.nodes().forEach(child -> collect(child, values));
        if (!node.dir()) {
            values.put(node.key(), node.value());
        }
    }

    /** Expires the next session key by shortening its TTL. Watches see the expiry, but not the TTL change. */
    private void expire() {
        expire("/app/s" + expired++);
    }

    private void expire(String path) {
        keys.refresh(path, SECOND);
        skip(SECOND);
    }

    private void expireAndAwaitCopy() {
        if (expired < SESSIONS) {
            String path = "/app/s" + expired;
            expire();
            eventually(() -> assertThat(kv.get(path)).isEmpty());
        }
    }

    private Comparison verify(Consumer<Point> action) {
        KeysApi reading = replace(KeysApi.class, keys, "get", arguments -> {
            Object response = keys.get((String) arguments[0], (GetOptions) arguments[1]);
            action.accept(Point.AFTER_V2_READ);
            return response;
        });
        Kv scanning = replace(Kv.class, kv, "scan", arguments -> {
            action.accept(Point.BEFORE_V3_SCAN);
            return kv.scan((Get) arguments[0]);
        });
        Kv recording = replace(Kv.class, scanning, "commit", arguments -> {
            action.accept(Point.BEFORE_RECORD);
            return kv.commit((Txn) arguments[0]);
        });
        return V2Migration.from(replace(EtcdV2Client.class, v2, "keys", _ -> reading), "/app")
                .to(replace(EtcdClient.class, v3, "kv", _ -> recording))
                .verify();
    }
}
