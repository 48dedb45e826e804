package dev.pinwheel.etcd.tests.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.migrate.command.MigrateCommand;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the migration command's output in situations that the embedded cluster cannot reproduce. */
@Tag("real-etcd")
@Tag("more-etcd")
@Timeout(300)
class CommandOnRealEtcdTest {

    @Test
    @Tag("slow")
    void checkUpgrade_findsAHiddenKeyWithTtl() {
        try (RealEtcd etcd = RealEtcd.startVersion("3.5", 1, "--enable-v2");
                EtcdV2Client v2 = Clients.v2(etcd)) {
            v2.keys().set("/_permanent", "1");
            v2.keys().set("/_agents/one", "1", SetOptions.ttl(Duration.ofDays(1)));
            assertThat(run(etcd, 1, "--check-upgrade", "--json"))
                    .startsWith("{\"event\":\"upgrade\"")
                    .contains("\"ready\":false,\"hasKeysWithTtl\":true,\"left\":[]");
            v2.keys().makeDir("/my app");
            assertThat(run(etcd, 1, "--check-upgrade")).contains("not ready", "\n  /my%20app\n");

            v2.keys().delete("/_agents", DeleteOptions.recursive());
            v2.keys().delete("/my app", DeleteOptions.dir());

            assertThat(run(etcd, 0, "--check-upgrade", "--from=/app"))
                    .startsWith("ready")
                    .contains("hidden keys in / (_name) that have no TTL");
        }
    }

    @Test
    void checkUpgrade_withoutTheMetric_saysThatItCannotTell() {
        try (RealEtcd etcd = RealEtcd.startVersion("3.4", 1, "--enable-v2")) {
            assertThat(run(etcd, 3, "--check-upgrade")).contains("cannot tell whether hidden keys have a TTL");
        }
    }

    @Test
    void fullV3_endsTheCopyWithAdvice() {
        try (RealEtcd etcd = RealEtcd.startVersion(
                        EtcdVersions.BEFORE_UPGRADE, 1, "--enable-v2", "--quota-backend-bytes=500000");
                EtcdV2Client v2 = Clients.v2(etcd)) {
            v2.keys().set("/app/a", "v".repeat(600_000));

            assertThat(run(etcd, 3, "--from=/app")).contains("v3 is full", "alarm disarm");
        }
    }

    private static String run(RealEtcd etcd, int status, String... options) {
        List<String> words = new ArrayList<>(List.of("--endpoints", etcd.endpoints()[0]));
        words.addAll(List.of(options));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, UTF_8);
        assertThat(MigrateCommand.run(words, stream, stream))
                .as(() -> printed.toString(UTF_8))
                .isEqualTo(status);
        return printed.toString(UTF_8).replace(System.lineSeparator(), "\n");
    }
}
