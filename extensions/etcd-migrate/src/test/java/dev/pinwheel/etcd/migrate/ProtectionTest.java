package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a migration never wipes v3 data or reverts it to older values. */
@Tag("slow")
class ProtectionTest extends WithCluster {

    @BeforeEach
    void fill() {
        set("a=1", "b=1");
    }

    @Test
    void existingKeys_needOverwrite_andAreNeverDeleted() {
        kv.put("/app/a", "old");
        kv.put("/app/own", "old");

        assertRefused(() -> follow(plan), "--overwrite");
        assertThat(kv.get(Get.prefix("pinwheel/")).count()).isZero();
        follow(plan.overwrite()).close();
        follow(plan);

        assertThat(inV3()).containsExactly("a=1", "b=1", "own=old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"change", "add", "delete"})
    void restart_afterWriteToV3_isRefusedDespiteOverwrite(String write) {
        V2Migration copy = follow(plan);
        switch (write) {
            case "change" -> kv.put("/app/a", "new");
            case "add" -> kv.put("/app/c", "new");
            default -> kv.delete("/app/a");
        }
        set("b=2"); // Make the migration's last write newer than the application's.
        copy.awaitCaughtUp(LIMIT);
        copy.close();
        List<String> before = inV3();

        assertRefused(() -> follow(plan.overwrite()), "another program has changed keys");
        assertThat(inV3()).isEqualTo(before).contains("b=2");
    }

    @Test
    void startOver_dropsStaleKeysOnlyAsAdvised() {
        follow(plan).close();
        keys.delete("/app/b");
        kv.delete(STATE);
        follow(plan.overwrite()).close();
        assertThat(inV3()).containsExactly("a=1", "b=1");
        kv.put("/app/a", "new");

        assertRefused(
                () -> follow(plan),
                STATE + ". Also delete all v3 keys under /app/ if only the copy has used" + " that prefix");
        kv.delete(STATE);
        kv.delete(Delete.prefix("/app/"));
        follow(plan.overwrite());

        assertThat(inV3()).containsExactly("a=1");
    }

    @Test
    void keyWrittenOnBothSides_endsTheCopy() {
        V2Migration copy = follow(plan);
        kv.put("/app/a", "new");
        set("a=late");

        assertRefused(() -> copy.followFor(LIMIT), "another program has changed keys");
        assertThat(inV3()).contains("a=new");
    }

    @Test
    void secondCopy_endsTheFirst() {
        V2Migration first = follow(plan);
        follow(plan);
        set("a=2");

        assertRefused(() -> first.followFor(LIMIT), "has taken over");
        awaitInV3("a=2", "b=1");
    }

    @Test
    void copyThatHasEnded_doesNotSayThatItFollows() {
        V2Migration first = follow(plan);
        V2Migration second = follow(plan);
        assertRefused(() -> first.followFor(LIMIT), "has taken over");
        assertThat(first.progress().changesBehind()).isPositive();
        second.close();

        assertThat(first.progress().isFollowing()).isFalse();
        assertThat(second.progress().isFollowing()).isFalse();
    }

    @Test
    void deleteSource_endsTheCopyForGood() {
        V2Migration copy = follow(plan);
        plan.verify();
        assertThat(plan.deleteSource().isComplete()).isTrue();

        assertRefused(() -> copy.followFor(LIMIT), "is finished");
        set("a=late");
        assertRefused(() -> follow(plan.overwrite()), "is finished");
        assertThat(inV3()).containsExactly("a=1", "b=1");
    }

    @Test
    void sourceDeletedByHand_leavesV3() {
        V2Migration copy = follow(plan);
        keys.delete("/app", DeleteOptions.recursive());

        assertRefused(() -> copy.followFor(LIMIT), "deleted or emptied");
        assertRefused(() -> follow(plan), "directory /app not found in v2");
        keys.makeDir("/app");
        assertRefused(() -> follow(plan), "deleted or emptied");
        assertThat(inV3()).containsExactly("a=1", "b=1");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster=\\w+, cluster=abc, Check --endpoints",
        "index=\\d+, index=9999, restored from a backup",
        "from=/app, from=/other, contains a copy of /other",
        "format=1, format=2, newer version",
        "index=, x=, index is missing"
    })
    void stateThatDoesNotFit_stopsEveryStep(String pattern, String replacement, String reason) {
        follow(plan).close();
        plan.verify();
        kv.put(STATE, kv.get(STATE).orElseThrow().value().replaceFirst(pattern, replacement));

        assertRefused(() -> follow(plan), reason);
        assertRefused(plan::verify, reason);
        assertRefused(plan::deleteSource, reason);
    }

    @Test
    void overlappingMigration_isRefused() {
        keys.set("/apple/a", "1");
        follow(plan);
        MigrationPlan apple = V2Migration.from(v2, "/apple").to(v3);

        assertRefused(() -> follow(plan.toPrefix("x/")), "overlaps this one");
        assertRefused(() -> follow(apple.toPrefix("/app/le/")), "overlaps this one");
        assertThat(follow(apple).progress().keysCopied()).isOne();
    }

    @Test
    void start_ifTheAuthApiIsBlocked_isRefusedUntilTheCheckIsSkipped() {
        EtcdV2Client blocked = replace(EtcdV2Client.class, v2, "auth", _ -> {
            throw new RefusedException(RefusedException.Reason.OTHER, "blocked by a proxy");
        });
        MigrationPlan unchecked = V2Migration.from(blocked, "/app").to(v3);

        assertRefused(() -> follow(unchecked), "--allow-open-target to skip this check: blocked by a proxy");
        assertThat(inV3()).isEmpty();

        follow(unchecked.allowOpenTarget());
        assertThat(inV3()).containsExactly("a=1", "b=1");
    }
}
