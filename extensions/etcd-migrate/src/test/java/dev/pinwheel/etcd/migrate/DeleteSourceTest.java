package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DeleteSourceTest extends WithCluster {

    @Test
    void differences_areNamed_andAllowNoDeletion() {
        set("changed=1", "gone=1");
        assertRefused(plan::deleteSource, "copy first");
        follow(plan).close();
        set("changed=2", "new=1");
        keys.delete("/app/gone");

        Comparison comparison = plan.verify();

        assertThat(comparison.missing()).containsExactly("/app/new");
        assertThat(comparison.different()).containsExactly("/app/changed");
        assertThat(comparison.extra()).containsExactly("/app/gone");
        assertRefused(plan::deleteSource, "Run --verify first");
    }

    @Test
    void keysThatWereNotCompared_stayAndAreNamed() {
        keys.set("/app/session", "1", SetOptions.ttl(HOUR));
        keys.set("/app/tmp", "", SetOptions.dir().withTtl(HOUR));
        set("d/e/a=1", "late=1", "h/i/_x=1", "_copied/a=1", "_named/a=1", "tmp/a=1", "binary=\uFFFD");
        copyAndVerify(plan.hidden("/app/_copied").keysWithTtl(KeysWithTtl.LEAVE_OUT));
        kv.put("/app/d/e/a", "the application uses v3");
        set("late=2");
        keys.set("/app/tmp", "", SetOptions.dir().withPrevExist(PrevExist.YES));

        Deletion deletion = plan.hidden("/app/_named").deleteSource();

        assertThat(deletion.keysDeleted()).isEqualTo(2);
        assertThat(deletion.withHiddenKeys()).containsExactly("/app/h/i");
        assertThat(deletion.withTtl()).containsExactly("/app/session");
        assertThat(deletion.writtenLater()).containsExactly("/app/_named/a", "/app/late", "/app/tmp/a");
        assertThat(deletion.unreadable()).containsExactly("/app/binary");
        assertThat(keys.get("/app/h/i/_x").node().value()).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysWithTemporaryTtlAfterTheComparison_stay(boolean copiesTtl) {
        set("a=1", "d/b=2");
        try (V2Migration copy = follow(plan.keysWithTtl(copiesTtl ? KeysWithTtl.LEASE : KeysWithTtl.LEAVE_OUT))) {
            copy.verify();
            keys.set("/app/d", "", SetOptions.dir().withTtl(HOUR).withPrevExist(PrevExist.YES));
            copy.awaitCaughtUp(LIMIT);
        }
        keys.set("/app/d", "", SetOptions.dir().withPrevExist(PrevExist.YES));

        Deletion deletion = plan.deleteSource();

        assertThat(deletion.keysDeleted()).isOne();
        assertThat(deletion.writtenLater()).containsExactly("/app/d/b");
    }

    @Test
    void keysWithTemporaryTtlDuringTheComparison_stay() {
        set("a=1", "d/b=2", "_x=3");
        follow(plan.hidden("/app/_x")).close();
        withKeys(replace(KeysApi.class, keys, "get", arguments -> {
                    // Set the TTL after verify() has read the directory, but before it reads the hidden path.
                    if (arguments[0].equals("/app/_x")) {
                        keys.set("/app/d", "", SetOptions.dir().withTtl(HOUR).withPrevExist(PrevExist.YES));
                    }
                    return keys.get((String) arguments[0], (GetOptions) arguments[1]);
                }))
                .verify();
        follow(plan).close();
        keys.set("/app/d", "", SetOptions.dir().withPrevExist(PrevExist.YES));

        assertThat(plan.deleteSource().writtenLater()).containsExactly("/app/d/b");
    }

    @Test
    void keysWithTemporaryTtlAboveTheDirectory_stay() {
        set("d/a=1");
        MigrationPlan inner = V2Migration.from(v2, "/app/d").to(v3);
        copyAndVerify(inner);
        KeysApi racing = replace(KeysApi.class, keys, "get", arguments -> {
            // Set the TTL after the migration has read the directory, but before it reads the parent.
            if (arguments[0].equals("/app")) {
                keys.set("/app", "", SetOptions.dir().withTtl(HOUR).withPrevExist(PrevExist.YES));
            }
            return keys.get((String) arguments[0], (GetOptions) arguments[1]);
        });
        follow(V2Migration.from(replace(EtcdV2Client.class, v2, "keys", _ -> racing), "/app/d")
                        .to(v3))
                .close();
        assertThat(inV3()).isEmpty();
        keys.set("/app", "", SetOptions.dir().withPrevExist(PrevExist.YES));

        assertThat(inner.deleteSource().writtenLater()).containsExactly("/app/d/a");
    }

    @Test
    void keyThatReplacedADirectory_isNamedIfItIsLost() {
        keys.makeDir("/app/d");
        keys.makeDir("/app/e");
        copyAndVerify(plan);
        KeysApi full = replace(KeysApi.class, keys, "set", _ -> {
            throw new RefusedException(RefusedException.Reason.OTHER, "refused");
        });
        MigrationPlan losing = withKeys(replace(KeysApi.class, full, "delete", arguments -> {
            String path = (String) arguments[0];
            if (path.equals("/app/d")) {
                throw new RefusedException(RefusedException.Reason.OTHER, "an earlier failure");
            }
            keys.delete(path, DeleteOptions.dir());
            keys.set(path, "late");
            return keys.delete(path, (DeleteOptions) arguments[1]);
        }));

        assertRefused(losing::deleteSource, "/app/e");
    }

    @Test
    void keyThatTheApplicationDeletedInV3_isDeletedInV2() {
        set("a=1", "b=2");
        copyAndVerify(plan);
        kv.delete("/app/b");

        assertThat(plan.deleteSource().isComplete()).isTrue();
    }

    @Test
    void hiddenDirectoryThatWasLeft_canFollow() {
        set("a=1", "_x/b=2");
        copyAndVerify(plan);
        assertThat(plan.deleteSource().withHiddenKeys()).containsExactly("/app");

        MigrationPlan rest = V2Migration.from(v2, "/app/_x").to(v3);
        copyAndVerify(rest);
        rest.deleteSource();

        assertThat(plan.deleteSource().isComplete()).isTrue();
        assertThat(inV3()).containsExactly("_x/b=2", "a=1");
    }

    @Test
    void writesDuringTheDeletion_stay() {
        set("a=1");
        keys.makeDir("/app/d");
        copyAndVerify(plan);

        Deletion deletion = beforeDeleting(path -> {
                    if (!path.equals("/app")) {
                        keys.delete(path, DeleteOptions.dir());
                        keys.set(path, "late");
                    }
                })
                .deleteSource();

        assertThat(deletion.writtenLater()).containsExactly("/app/a", "/app/d");
        assertThat(keys.get("/app").node().nodes()).map(Node::value).containsExactly("late", "late");
    }

    @Test
    void deletionThatCrashed_blocksCopies_andCanBeRepeated() {
        set("a=1", "b=1");
        copyAndVerify(plan);
        MigrationPlan crashing =
                beforeDeleting(path -> assertThat(path).as("crash").isEqualTo("/app/a"));
        assertRefused(crashing::deleteSource, "crash");

        assertRefused(() -> follow(plan), "is finished");
        assertThat(plan.deleteSource()).hasToString("1 keys deleted from v2, 0 paths left");
        assertThat(keys.get("/").node().nodes()).isEmpty();
    }

    @Test
    void comparison_isVoidAfterV3WasEmptied() {
        set("a=1");
        copyAndVerify(plan);

        kv.delete("/app/a");
        assertRefused(plan::deleteSource, "all v3 keys under /app/ have disappeared");
        kv.delete(STATE);
        follow(plan);
        assertRefused(plan::deleteSource, "Run --verify first");
    }

    private void copyAndVerify(MigrationPlan chosen) {
        follow(chosen).close();
        chosen.verify();
    }
}
