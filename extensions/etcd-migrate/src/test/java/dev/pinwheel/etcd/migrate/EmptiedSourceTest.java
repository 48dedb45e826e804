package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a race in which the migration reads a snapshot of an empty v2 directory before it has processed the delete
 * events that emptied it.
 */
@Tag("slow")
class EmptiedSourceTest extends WithCluster {
    private final AtomicReference<Runnable> beforeSnapshot = new AtomicReference<>(() -> {});
    private final MigrationPlan intercepted = withKeys(replace(KeysApi.class, keys, "get", arguments -> {
        if (arguments[1].equals(GetOptions.recursive().withQuorum())) {
            beforeSnapshot.getAndSet(() -> {}).run();
        }
        return keys.get((String) arguments[0], (GetOptions) arguments[1]);
    }));

    @Test
    void drainedQueue_isEmptiedInV3_andTheCopyContinues() {
        set("a=1", "d/b=1", "_x/c=1", "replaced=1");
        V2Migration copy = follow(intercepted.hidden("/app/_x"));
        beforeSnapshot.set(() -> {
            set("last=1");
            Stream.of("a", "d", "_x/c", "last").forEach(name -> keys.delete("/app/" + name, DeleteOptions.recursive()));
            keys.set("/app/replaced", "", SetOptions.dir());
        });

        copy.awaitCaughtUp(LIMIT);

        assertThat(inV3()).isEmpty();
        set("a=2");
        awaitInV3("a=2");
    }

    /**
     * Calling verify() makes the running migration's next transaction fail. In this test, that transaction is the one
     * that deletes the key.
     */
    @Test
    void drainedAfterAVerification_isEmptiedInV3_exceptForUnrelatedKeys() {
        set("d/a=1");
        kv.put("/app/d/unrelated", "1");
        V2Migration copy = follow(plan.overwrite());
        copy.verify();

        keys.delete("/app/d", DeleteOptions.recursive());

        eventually(() -> {
            copy.followFor(Duration.ZERO);
            assertThat(inV3()).containsExactly("d/unrelated=1");
        });
        copy.awaitCaughtUp(LIMIT);
    }

    @Test
    void drainedAfterAVerification_justBeforeTheSnapshot_isEmptiedInV3() {
        set("a=1");
        V2Migration copy = follow(intercepted);
        copy.verify();
        beforeSnapshot.set(() -> keys.delete("/app/a"));

        copy.awaitCaughtUp(LIMIT);

        assertThat(inV3()).isEmpty();
    }

    @Test
    void drainedAfterAVerification_betweenTwoSnapshots_isEmptiedInV3() {
        set("a=1", "b=1");
        V2Migration copy = follow(intercepted);
        copy.verify();
        beforeSnapshot.set(() -> {
            keys.delete("/app/a");
            beforeSnapshot.set(() -> keys.delete("/app/b"));
        });

        copy.awaitCaughtUp(LIMIT);

        assertThat(inV3()).isEmpty();
    }

    @Test
    void drainedAfterAChangeThatNeedsASnapshot_isEmptiedInV3() {
        set("d/a=1");
        V2Migration copy = follow(intercepted);
        beforeSnapshot.set(() -> keys.delete("/app/d/a"));

        keys.set("/app/d", "", SetOptions.dir().withPrevExist(PrevExist.YES).withTtl(HOUR));

        eventually(() -> {
            copy.followFor(Duration.ZERO);
            assertThat(inV3()).isEmpty();
        });
    }

    @Test
    void directoryDeletedAndRecreated_afterAVerification_leavesV3() {
        set("a=1", "b=1");
        V2Migration copy = follow(intercepted);
        copy.verify();
        beforeSnapshot.set(() -> {
            keys.delete("/app/b");
            keys.delete("/app", DeleteOptions.recursive());
            keys.makeDir("/app");
        });

        assertRefused(() -> copy.awaitCaughtUp(LIMIT), "deleted or emptied");
        assertThat(inV3()).contains("a=1");
    }

    @Test
    void directoryDeletedAndRecreated_leavesV3() {
        set("a=1");
        V2Migration copy = follow(intercepted);
        beforeSnapshot.set(() -> {
            keys.delete("/app", DeleteOptions.recursive());
            keys.makeDir("/app");
        });

        assertRefused(() -> copy.awaitCaughtUp(LIMIT), "deleted or emptied");
        assertThat(inV3()).containsExactly("a=1");
    }

    @Test
    void emptiedByDeleteSource_leavesV3() {
        set("a=1", "_keepsTheDirectory=1");
        V2Migration copy = follow(intercepted);
        beforeSnapshot.set(() -> {
            plan.verify();
            plan.deleteSource();
        });

        assertRefused(() -> copy.awaitCaughtUp(LIMIT), "is finished");
        assertThat(inV3()).containsExactly("a=1");
    }
}
