package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseWarningTest extends WithCluster {

    @ParameterizedTest
    @CsvSource({"mover, 1000, 0", "mover, 1001, 1", "root, 1001, 0"})
    void overAThousandKeys_warnOnce_unlessTheUserIsRoot(String user, int count, int warnings) {
        enableAuthentication();
        try (ClientLog log = new ClientLog();
                EtcdClient client = client(user, "secret")) {
            LeaseWarning warning = new LeaseWarning(client);

            warning.beforeCopying(count);
            warning.beforeCopying(count);

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("root role"))
                    .hasSize(warnings);
        }
    }

    @Test
    void withoutAuthentication_aFailedCheckIsRetried_andIsQuiet() {
        AtomicInteger checks = new AtomicInteger();
        EtcdClient failingOnce = replace(EtcdClient.class, v3, "auth", _ -> {
            if (checks.incrementAndGet() == 1) {
                throw new ClusterException("no member answers", List.of(), Outcome.NOT_APPLIED);
            }
            return v3.auth();
        });
        try (ClientLog log = new ClientLog()) {
            new LeaseWarning(failingOnce).beforeCopying(1_001);

            assertThat(checks).hasValue(2);
            assertThat(log.lines()).noneMatch(line -> line.contains("root role"));
        }
    }

    @Test
    void interrupt_isThrown_andTheNextSnapshotChecksAgain() {
        enableAuthentication();
        try (ClientLog log = new ClientLog();
                EtcdClient client = client("mover", "secret")) {
            LeaseWarning warning = new LeaseWarning(client);

            Thread.currentThread().interrupt();
            Throwable thrown = catchThrowable(() -> warning.beforeCopying(1_001));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOf(CallCancelledException.class);
            assertThat(log.lines()).noneMatch(line -> line.contains("root role"));
            warning.beforeCopying(1_001);
            assertThat(log.lines()).anyMatch(line -> line.contains("root role"));
        }
    }

    @Test
    void otherRefusal_neitherWarnsNorEndsTheCopy() {
        enableAuthentication();
        try (ClientLog log = new ClientLog();
                EtcdClient client = client("root", "wrong")) {
            new LeaseWarning(client).beforeCopying(1_001);

            assertThat(log.lines()).noneMatch(line -> line.contains("root role"));
        }
    }

    @Test
    @Tag("slow")
    void command_withManyKeysWithTtl_warnsOnlyIfItCopiesThem(@TempDir Path dir) throws IOException {
        enableAuthentication();
        set("permanent=1");
        keys.set("/app/sessions", "", SetOptions.dir().withTtl(HOUR));
        setMany(1_001, "sessions");
        Path password = Files.writeString(dir.resolve("password"), "secret");

        Command withoutTtl = run("--from=/app", "--skip-ttl", "--to-user=mover", "--to-password-file=" + password);
        assertThat(withoutTtl.stopAfter("following").output()).doesNotContain("warning");

        Command copy = run("--from=/app", "--ttl", "--to-user=mover", "--to-password-file=" + password);

        assertThat(copy.stopAfter("root role").output()).contains("warning: 1001 keys with a TTL");
    }

    private void enableAuthentication() {
        Auth auth = v3.auth();
        for (String name : List.of("root", "mover")) {
            auth.users().add(name, "secret");
            auth.roles().add(name);
            auth.users().grant(name, name);
        }
        auth.roles().grant("mover", PermissionType.READ_WRITE, KeyRange.all());
        auth.enable();
    }

    private EtcdClient client(String user, String password) {
        return EtcdClient.builder()
                .endpoints(etcd.endpoints())
                .credentials(user, password)
                .deadline(LIMIT)
                .responseTimeout(LIMIT)
                .build();
    }
}
