package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.migrate.MigrationException;
import dev.pinwheel.etcd.migrate.MigrationPlan;
import dev.pinwheel.etcd.migrate.V2Migration;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests migrating keys that only a v2 user may read, in a cluster whose v3 API has its own authentication. */
@Tag("real-etcd")
@Tag("more-etcd")
class OpenTargetTest {
    private final RealEtcd etcd = RealEtcd.startVersion(EtcdVersions.BEFORE_UPGRADE, 1, "--enable-v2");
    private final EtcdV2Client v2 = Clients.patient(EtcdV2Client.builder())
            .endpoints(etcd.endpoints())
            .credentials("root", "test")
            .build();
    private final EtcdClient anyone = Clients.v3(etcd);
    private final MigrationPlan plan = V2Migration.from(v2, "/app").to(anyone);

    @AfterEach
    void close() {
        v2.close();
        anyone.close();
        etcd.close();
    }

    @Test
    void start_isRefusedUntilTheUserAllowsIt() {
        v2.keys().set("/app/db", "secret");
        protectV2();

        for (MigrationPlan refused : List.of(plan, plan.overwrite())) {
            assertThatThrownBy(() -> copy(refused))
                    .isInstanceOf(MigrationException.class)
                    .hasMessageContaining("add --allow-open-target");
        }
        assertThat(anyone.kv().get(Get.prefix("/app/")).entries()).isEmpty();

        copy(plan.allowOpenTarget().overwrite());
        assertThat(anyone.kv().get("/app/db")).map(KeyValue::value).contains("secret");
    }

    @Test
    void start_withAuthenticationInV3_needsNoOption() {
        v2.keys().set("/app/db", "secret");
        protectV2();
        try (EtcdClient root = Clients.patient(EtcdClient.builder())
                .endpoints(etcd.endpoints())
                .credentials("root", "other")
                .build()) {
            MigrationPlan asRoot = V2Migration.from(v2, "/app").to(root);
            assertThatThrownBy(() -> copy(asRoot))
                    .as("credentials alone protect nothing")
                    .hasMessageContaining("add --allow-open-target");
            anyone.auth().users().add("root", "other");
            anyone.auth().roles().add("root");
            anyone.auth().users().grant("root", "root");
            anyone.auth().enable();

            copy(asRoot);

            assertThat(root.kv().get("/app/db")).isPresent();
        }
    }

    @Test
    void migrationOfAnEarlierRelease_resumes() throws Exception {
        try (EtcdV2Client guest = Clients.v2(etcd)) {
            StoredSample.read("b7d5b806-half-finished").load(guest, anyone);
        }
        protectV2();

        copy(plan.toPrefix("new app/"));

        assertThat(anyone.kv().get("new app/new")).isPresent();
    }

    @Test
    @Tag("slow")
    void command_copiesOnlyWithTheOption(@TempDir Path dir) throws Exception {
        v2.keys().set("/app/db", "secret");
        protectV2();
        List<String> options = List.of(
                "--endpoints=" + etcd.endpoints()[0],
                "--from=/app",
                "--user=root",
                "--password-file=" + Files.writeString(dir.resolve("password"), "test"));

        assertThat(Program.migrateFewKeys(dir, options).expect(3)).contains("add --allow-open-target");
        assertThat(Program.migrateFewKeys(dir, options, "--allow-open-target").stopWhenCaughtUp())
                .contains("1 keys copied");
    }

    private void protectV2() {
        v2.auth().roles().add("guest");
        v2.auth().users().add("root", "test");
        v2.auth().enable();
    }

    private static void copy(MigrationPlan chosen) {
        try (V2Migration copy = chosen.start()) {
            copy.awaitCaughtUp(Program.LIMIT);
        }
    }
}
