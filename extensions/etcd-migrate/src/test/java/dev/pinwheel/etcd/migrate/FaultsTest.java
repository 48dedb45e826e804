package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the migration under crashes, writes with unknown outcomes, gaps in the watch history, and outages. */
class FaultsTest extends WithCluster {
    private final AtomicBoolean isStuck = new AtomicBoolean();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void crashAtEachWrite_losesNothing_evenIfItLandsLate(boolean isApplied) {
        setMany(130, "d");
        // The migration commits three transactions: one for its state, and two batches of keys.
        for (int crashAt = 1; crashAt <= 3; crashAt++) {
            kv.delete(Delete.prefix("/app/"));
            kv.delete(STATE);
            AtomicLong left = new AtomicLong(crashAt);
            Queue<Txn> sent = new ConcurrentLinkedQueue<>();
            MigrationPlan crashing = committingWith(txn -> {
                sent.add(txn);
                if (left.decrementAndGet() > 0) {
                    return kv.commit(txn);
                }
                assertThat(!isApplied || kv.commit(txn).succeeded()).isTrue();
                throw new MigrationException("crash");
            });
            assertRefused(() -> follow(crashing), "crash");
            set("d/0=after " + crashAt);

            follow(plan).close();

            assertThat(sent).noneMatch(late -> kv.commit(late).succeeded());
            assertThat(plan.verify()).hasToString("130 keys compared, 0 differences");
        }
    }

    @Test
    @Tag("slow")
    void lostResponses_repeatNoWrite() {
        set("a=1");
        V2Migration copy = follow(committingWith(txn -> {
            Txn.Result result = kv.commit(txn);
            if (result.succeeded()) {
                throw inDoubt();
            }
            return result;
        }));
        set("a=2");

        eventually(() -> assertThat(copy.progress().keysCopied()).isEqualTo(2));
        assertThat(kv.get("/app/a").orElseThrow().version()).isEqualTo(2);
        assertThat(copy.progress().snapshots()).isOne();
    }

    @Test
    @Tag("slow")
    void gap_isClosedWithASnapshot() {
        set("gone/a=1");
        V2Migration copy = stuckAt("a=1");
        setMany(50, "gone");
        keys.delete("/app/gone", DeleteOptions.recursive());
        IntStream.rangeClosed(0, 1_100).forEach(i -> set("a=" + i));
        isStuck.set(false);

        awaitInV3("a=1100");
        eventually(() -> assertThat(copy.progress().snapshots()).isGreaterThan(1));
    }

    @Test
    void copyThatIsBehind_writesNoOldValueAfterVerify() {
        set("a=1");
        V2Migration copy = stuckAt("a=2");
        set("a=1");
        assertThat(plan.verify().isEqual()).isTrue();

        isStuck.set(false);
        copy.awaitCaughtUp(LIMIT);

        assertThat(kv.get("/app/a").orElseThrow().version()).isOne();
    }

    @Test
    @Tag("slow")
    void outage_isReported_andOutlasted() {
        set("a=1");
        V2Migration copy = follow(plan);
        etcd.members().get(0).pause();
        eventually(() -> assertThat(copy.progress().changesBehind()).isPositive());
        etcd.members().get(0).kill();

        eventually(() -> assertThat(copy.progress().problem()).isPresent());
        assertThat(copy.progress().changesBehind()).isPositive();
        assertRefused(() -> copy.awaitCaughtUp(Duration.ofMillis(1)), "did not catch up");
        etcd.members().get(0).restart();
        Retry.LIMITED.get(() -> keys.set("/app/a", "2"));
        copy.awaitCaughtUp(LIMIT);

        assertThat(inV3()).containsExactly("a=2");
    }

    @Test
    @Tag("slow")
    void failedRenewal_isReported_andARefusalEndsTheCopy() {
        keys.set("/app/a", "1", SetOptions.ttl(HOUR));
        Leases failing = replace(Leases.class, v3.leases(), "renew", _ -> {
            throw isStuck.get() ? new RefusedException(RefusedException.Reason.PERMISSION_DENIED, "denied") : inDoubt();
        });
        EtcdClient client = replace(
                EtcdClient.class, v3, "withDeadline", _ -> replace(EtcdClient.class, v3, "leases", _ -> failing));
        V2Migration copy = follow(V2Migration.from(v2, "/app").to(client).keysWithTtl(KeysWithTtl.LEASE));

        eventually(() -> assertThat(copy.progress().problem().orElse("")).contains("no response"));
        isStuck.set(true);

        assertRefused(() -> copy.followFor(LIMIT), "denied");
        eventually(() -> assertThat(copy.progress().isFollowing()).isFalse());
    }

    @Test
    void treeTooLargeForTheHeap_endsTheCopy() {
        set("a=1");
        MigrationPlan tooLarge = withKeys(replace(KeysApi.class, keys, "get", arguments -> {
            if (arguments[1].equals(GetOptions.recursive().withQuorum())) {
                throw new CallCancelledException("cancelled", Outcome.NOT_APPLIED, new OutOfMemoryError());
            }
            return keys.get((String) arguments[0], (GetOptions) arguments[1]);
        }));

        assertRefused(() -> follow(tooLarge), "memory");
    }

    /** Starts a migration and writes the entry to v2. Attempts to copy it fail until {@code isStuck} is cleared. */
    private V2Migration stuckAt(String entry) {
        V2Migration copy = follow(committingWith(txn -> {
            if (isStuck.get()) {
                throw inDoubt();
            }
            return kv.commit(txn);
        }));
        isStuck.set(true);
        set(entry);
        eventually(() -> assertThat(copy.progress().problem()).isPresent());
        return copy;
    }

    private static EtcdException inDoubt() {
        return new DeadlineExceededException("no response", Outcome.UNKNOWN);
    }
}
