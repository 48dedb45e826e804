package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.migrate.Deletion;
import dev.pinwheel.etcd.migrate.MigrationException;
import dev.pinwheel.etcd.migrate.MigrationPlan;
import dev.pinwheel.etcd.migrate.V2Migration;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that this version can resume a migration that an earlier release started. The samples were created with
 * {@code --hidden}, {@code --ttl} and {@code --overwrite}. The tests omit these options, so the migration has to read
 * them from its stored state.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class ReleasedMigrationTest {
    private static final String PREFIX = "new app/";

    private final RealEtcd etcd = RealEtcd.startVersion(EtcdVersions.BEFORE_UPGRADE, 1, "--enable-v2");
    private final EtcdV2Client v2 = Clients.v2(etcd);
    private final EtcdClient v3 = Clients.v3(etcd);
    private final MigrationPlan plan = V2Migration.from(v2, "/app").to(v3).toPrefix(PREFIX);

    @AfterEach
    void close() {
        v2.close();
        v3.close();
        etcd.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void killedCopy_goesOn(boolean hasOwnerWrittenAgain) throws Exception {
        StoredSample.read("b7d5b806-half-finished").load(v2, v3);
        if (hasOwnerWrittenAgain) {
            v3.kv().put(PREFIX + "own", "only in v3");
        }

        try (V2Migration copy = plan.start()) {
            copy.awaitCaughtUp(Program.LIMIT);
        }

        assertV3IsComplete();
    }

    @Test
    void verifiedKeys_areDeletedWithoutANewComparison() throws Exception {
        StoredSample.read("b7d5b806-verified").load(v2, v3);

        Deletion deletion = plan.deleteSource();

        assertThat(deletion).hasToString("4 keys deleted from v2, 2 paths left");
        assertThat(deletion.withTtl()).containsExactly("/app/session", "/app/tmp/t");
        assertV3IsComplete();
    }

    @Test
    void finishedMigration_refusesACopy() throws Exception {
        StoredSample.read("b7d5b806-finished").load(v2, v3);

        assertThatThrownBy(() -> plan.start().close())
                .isInstanceOf(MigrationException.class)
                .hasMessageContaining("is finished");
        assertV3IsComplete();
    }

    private void assertV3IsComplete() {
        assertThat(v3.kv().scan(Get.prefix(PREFIX)))
                .map(key -> key.key().substring(PREFIX.length()) + "=" + key.value())
                .containsExactly(
                        "_ü x/c=hidden",
                        "a=changed",
                        "dir/b=two\nlines",
                        "new=3",
                        "own=only in v3",
                        "session=s",
                        "tmp/t=t");
    }
}
