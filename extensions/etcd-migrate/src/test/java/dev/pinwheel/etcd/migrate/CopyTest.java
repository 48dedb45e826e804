package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how each kind of v2 node is copied to v3. */
class CopyTest extends WithCluster {

    @Test
    void changes_arriveOneByOne() {
        set("a=1", "d/x=1", "d/e/y=1", "d0=1", "d.=1", "file=1");
        V2Migration copy = follow(plan);

        set("a=2", "a=1", "a=3", "brief=1");
        keys.set("/apple", "outside");
        keys.delete("/app/brief", DeleteOptions.prevValue("1"));
        keys.delete("/app/d", DeleteOptions.recursive());
        keys.set("/app/file", "", SetOptions.dir());
        set("d=");

        awaitInV3("a=3", "d=", "d0=1", "d.=1");
        assertThat(kv.get("/app/a").orElseThrow().version()).isEqualTo(4);
        assertThat(copy.progress().snapshots()).isOne();
        assertThat(kv.get("/apple")).isEmpty();
        assertThat(copy.verify().emptyDirectories()).containsExactly("/app/file");
    }

    @Test
    void restart_writesOnlyWhatHasChanged() {
        set("same=1", "changed=1", "gone/a=1");
        follow(plan).close();
        set("changed=2");
        keys.delete("/app/gone", DeleteOptions.recursive());

        assertThat(follow(plan).progress()).asString().startsWith("1 keys copied, 1 deleted, 0 left out");
        assertThat(inV3()).containsExactly("changed=2", "same=1");
    }

    @Test
    void inOrderKeys_keepTheirOrderBelowAnotherPrefix() {
        List<String> jobs = IntStream.range(0, 12).mapToObj(i -> "job" + i).toList();
        jobs.forEach(job -> keys.createInOrder("/queue", job));

        follow(V2Migration.from(v2, "/").to(v3).toPrefix("x/"));

        assertThat(kv.scan(Get.prefix("x/queue/0"))).map(KeyValue::value).isEqualTo(jobs);
    }

    @Test
    void hiddenKeys_areCopiedIfEverNamed() {
        set("a=1", "_other=1", "d/_x/a=1", "d/_x/_deeper=1");
        follow(plan.hidden("/app/d/_x").hidden("/app/_later")).close();
        assertThat(plan.verify().hiddenNotFound()).containsExactly("/app/_later");
        follow(plan);

        set("d/_x/b=2", "_later=3");
        awaitInV3("a=1", "d/_x/a=1", "d/_x/b=2", "_later=3");
        keys.delete("/app/d", DeleteOptions.recursive());
        awaitInV3("a=1", "_later=3");
    }

    @Test
    void idleHiddenPaths_areNotWaitedFor() {
        set("a=1");
        AtomicLong waits = new AtomicLong();
        MigrationPlan counting = withKeys(replace(KeysApi.class, keys, "watcher", opening -> {
            Watcher real = keys.watcher((String) opening[0], (WatchOptions) opening[1]);
            return replace(Watcher.class, real, "next", wait -> {
                waits.addAndGet(opening[0].equals("/app/_idle") && !wait[0].equals(Duration.ZERO) ? 1 : 0);
                return real.next((Duration) wait[0]);
            });
        }));
        follow(counting.hidden("/app/_idle").hidden("/app/_used"));

        set("a=2", "_used=1");
        awaitInV3("a=2", "_used=1");

        assertThat(waits).hasValue(0);
    }

    @Test
    void leaseShorterThanRefreshedTtl_isADifference() {
        keys.set("/app/a", "1", SetOptions.ttl(Duration.ofMinutes(5)));
        keys.set("/app/b", "1", SetOptions.ttl(Duration.ofMinutes(5)));
        V2Migration copy = follow(plan.keysWithTtl(KeysWithTtl.LEASE));
        copy.close();
        keys.refresh("/app/a", HOUR);

        assertThat(plan.verify().different()).containsExactly("/app/a");
        assertThat(follow(plan).verify().isEqual()).isTrue();
    }

    @Test
    void keysWithTtl_areLeftOutWhileTheyHaveOne() {
        keys.set("/app/tmp", "", SetOptions.dir().withTtl(HOUR));
        set("tmp/a=1", "b=1", "d/c=1");
        follow(plan.keysWithTtl(KeysWithTtl.LEAVE_OUT));

        keys.set("/app/new", "", SetOptions.dir().withTtl(HOUR));
        set("new/a=1");
        keys.set("/app/b", "2", SetOptions.ttl(HOUR));
        awaitInV3("d/c=1");
        keys.set("/app/tmp", "", SetOptions.dir().withPrevExist(PrevExist.YES));
        keys.set("/app/d", "", SetOptions.dir().withPrevExist(PrevExist.YES).withTtl(HOUR));
        awaitInV3("tmp/a=1");
        keys.delete("/app/new", DeleteOptions.recursive());
        set("new/a=2");
        awaitInV3("tmp/a=1", "new/a=2");
        assertThat(plan.verify().withTtl()).containsExactly("/app/b", "/app/d/c");
    }

    @Test
    void ttlAboveTheDirectory_holdsForItsKeys() {
        keys.set("/app", "", SetOptions.dir().withTtl(HOUR));
        set("d/a=1");

        assertThat(follow(V2Migration.from(v2, "/app/d").to(v3).keysWithTtl(KeysWithTtl.LEAVE_OUT))
                        .progress()
                        .keysLeftOut())
                .isOne();
    }

    @Test
    @Tag("slow")
    void lease_outlivesTheCopy_andIsReplacedIfLost() {
        keys.set("/app/a", "1", SetOptions.ttl(HOUR));
        follow(plan.keysWithTtl(KeysWithTtl.LEASE)).close();
        assertThat(v3.leases().times(leaseOfA()).granted()).isBetween(HOUR.minus(LIMIT), HOUR.plusMinutes(8));

        v3.leases().revoke(leaseOfA());
        V2Migration copy = follow(plan);
        v3.leases().revoke(leaseOfA());
        awaitInV3("a=1");
        copy.close();

        kv.delete("/app/a");
        assertRefused(() -> follow(plan), "another program has changed keys");
    }

    @Test
    @Tag("slow")
    void refreshedKey_staysUntilItExpiresInV2() {
        keys.makeDir("/app");
        follow(plan.keysWithTtl(KeysWithTtl.LEASE));
        keys.set("/app/a", "1", SetOptions.ttl(Duration.ofSeconds(10)));
        keys.refresh("/app/a", HOUR);
        awaitInV3("a=1");
        long lease = leaseOfA();

        Awaitility.await().during(Duration.ofSeconds(12)).atMost(LIMIT).until(() -> leaseOfA() == lease);
        keys.refresh("/app/a", Duration.ofSeconds(1));
        awaitInV3();
    }

    private long leaseOfA() {
        return kv.get("/app/a").orElseThrow().leaseId();
    }
}
