package dev.pinwheel.etcd.tests.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.RunningApplication;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the restore command from the administration guide on a real three-member cluster. */
@Tag("real-etcd")
@Tag("slow")
class RestoreGuideTest {
    private static final String VERSION = "3.6"; // Debian's etcd 3.4 cannot bump the revision during a restore.
    private static final Pattern COMMAND = Pattern.compile("```sh\netcdutl (snapshot restore .*?)```", Pattern.DOTALL);

    @TempDir
    private Path dir;

    @Test
    void restore_givesOneCluster_withAHigherRevision() throws Exception {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 3, Timeouts.STABLE_LEADER)) {
            long lastRevision;
            try (EtcdClient etcd = connect(cluster.endpoints())) {
                etcd.kv().put("keys/saved", "1");
                // Read from every member, so that all of them have applied the write before the snapshot.
                cluster.members().forEach(RestoreGuideTest::readKeys);
                etcd.maintenance().snapshot(dir.resolve("etcd.db"));
                lastRevision = etcd.kv().put("keys/lost", "1").header().revision();
            }

            stopAndRestore(cluster);
            cluster.members().forEach(RealEtcd.Member::restart);
            cluster.awaitReady();

            try (EtcdClient first = connect(cluster.endpoints()[0])) {
                assertThat(first.members().list()).hasSize(3);
                assertThat(first.kv().get(Get.key("none")).revision()).isGreaterThan(lastRevision);
                first.kv().put("keys/written", "1");
            }
            assertThat(cluster.members())
                    .map(RestoreGuideTest::readKeys)
                    .containsOnly(List.of("keys/saved", "keys/written"));
        }
    }

    @Test // V5.11
    @Tag("real-time")
    void restore_underARunningApplication_leavesNoRolledBackData() throws Exception {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 3, Timeouts.STABLE_LEADER);
                EtcdClient etcd = connect(cluster.endpoints())) {
            String key = RunningApplication.PREFIX + "color";
            etcd.kv().put(key, "good");
            RunningApplication application = RunningApplication.start(etcd, Duration.ofSeconds(5));
            etcd.maintenance().snapshot(dir.resolve("etcd.db"));
            application.mirror().await(etcd.kv().put(key, "bad").position());
            assertThat(application.watcher().next(Duration.ofSeconds(30))).isPresent();

            stopAndRestore(cluster);
            Timeouts.await()
                    .alias("the TTL has passed")
                    .until(() -> !application.lock().isHeld());
            cluster.members().forEach(RealEtcd.Member::restart);
            cluster.awaitReady();

            application.assertNoticesLostHistory();
            assertThat(application.mirror().get(key).map(KeyValue::value)).contains("good");
            assertThat(RunningApplication.start(etcd).lock().fencingToken()).isGreaterThan(1_000_000_000);
        }
    }

    @Test // C10.10
    void lostQuorum_isRestoredFromTheSurvivorsStaleFile() throws Exception {
        Path backup = dir.resolve("etcd.db");
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 3, Timeouts.STABLE_LEADER)) {
            try (EtcdClient etcd = connect(cluster.endpoints())) {
                etcd.maintenance().snapshot(backup);
                etcd.kv().put("keys/after the backup", "1");
            }
            byte[] before = Files.readAllBytes(backup);
            readKeys(cluster.members().get(0));
            cluster.members().subList(1, 3).forEach(RealEtcd.Member::kill);

            try (EtcdClient survivor = connect(cluster.endpoints()[0])) {
                assertThatThrownBy(() -> survivor.maintenance().snapshot(backup))
                        .isInstanceOf(ClusterException.class)
                        .hasMessageContaining("etcd.db.stale");
            }
            assertThat(backup).hasBinaryContent(before);

            Files.move(dir.resolve("etcd.db.stale"), backup, StandardCopyOption.REPLACE_EXISTING);
            stopAndRestore(cluster);
            cluster.members().forEach(RealEtcd.Member::restart);
            cluster.awaitReady();
            assertThat(readKeys(cluster.members().get(1))).containsExactly("keys/after the backup");
        }
    }

    private void stopAndRestore(RealEtcd cluster) throws IOException, InterruptedException {
        cluster.members().forEach(RealEtcd.Member::kill);
        for (int number = 1; number <= 3; number++) {
            RealEtcd.delete(cluster.dataOf("m" + number));
            run(commandFor(number, cluster));
        }
    }

    /** Returns the guide's restore command with this member's name, addresses and data directory filled in. */
    private static String commandFor(int number, RealEtcd cluster) throws IOException {
        Matcher block = COMMAND.matcher(Files.readString(Project.file("docs/production/administration.md")));
        assertThat(block.find()).isTrue();
        String command = block.group(1)
                .replace("--name=m1", "--name=m" + number)
                .replace("-urls=http://10.0.0.1:", "-urls=http://10.0.0." + number + ":")
                .replace("/var/lib/etcd", "'" + cluster.dataOf("m" + number) + "'");
        for (int i = 0; i < 3; i++) {
            String peer = cluster.members().get(i).peer().toString();
            command = command.replace("http://10.0.0." + (i + 1) + ":2380", peer);
        }
        assertThat(command).doesNotContain("10.0.0.");
        return "'" + Programs.require("etcdutl", VERSION) + "' " + command;
    }

    private void run(String command) throws IOException, InterruptedException {
        Process shell = Programs.withoutEtcdVariables(new ProcessBuilder(Programs.require("sh"), "-c", command))
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
    }

    private static List<String> readKeys(RealEtcd.Member member) {
        try (EtcdClient etcd = connect(member.endpoint().toString())) {
            return etcd.kv().get(Get.prefix("keys/")).entries().stream()
                    .map(KeyValue::key)
                    .toList();
        }
    }

    private static EtcdClient connect(String... endpoints) {
        return AdministrationTest.client(endpoints).build();
    }
}
