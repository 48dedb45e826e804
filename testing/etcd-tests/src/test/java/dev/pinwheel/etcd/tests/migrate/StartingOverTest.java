package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the commands under "Starting over" in docs/migration/v2-to-v3.md delete only the migration's keys. */
@Tag("real-etcd")
@Tag("more-etcd")
@Timeout(300)
class StartingOverTest {
    private static final String STATE = "pinwheel/migrate-v2/state:/app/";

    private final RealEtcd etcd = RealEtcd.startVersion(EtcdVersions.BEFORE_UPGRADE, 1);
    private final EtcdClient v3 = Clients.v3(etcd);

    @TempDir
    private Path dir;

    @BeforeEach
    void fill() {
        v3.kv().put("/app/a", "1");
        v3.kv().put("/other", "1");
    }

    @AfterEach
    void close() {
        v3.close();
        etcd.close();
    }

    @Test
    void commands_deleteOnlyWhereAMigrationIs() throws Exception {
        run(commands());
        assertThat(keys()).containsExactly("/app/a", "/other");

        v3.kv().put(STATE, "format=1\n");
        run(commands());
        assertThat(keys()).containsExactly("/other");
    }

    /** In a new shell, the prefix variable is unset, and etcdctl would treat an empty prefix as "all keys". */
    @Test
    void lastCommandInANewShell_deletesNothing() throws Exception {
        List<String> commands = commands();

        run(commands.subList(commands.size() - 1, commands.size()));

        assertThat(keys()).containsExactly("/app/a", "/other");
    }

    private List<String> commands() throws IOException {
        return Files.readAllLines(Project.file("docs/migration/v2-to-v3.md")).stream()
                .dropWhile(line -> !line.equals("### Starting over"))
                .dropWhile(line -> !line.equals("```sh"))
                .skip(1)
                .takeWhile(line -> !line.equals("```"))
                .map(line -> line.replaceAll("https?://\\S+", etcd.endpoints()[0]))
                .toList();
    }

    private void run(List<String> commands) throws Exception {
        String script = "export ETCDCTL_ENDPOINTS=$1; etcdctl() { \"$0\" \"$@\"; }\n" + String.join("\n", commands);
        String etcdctl = Programs.require("etcdctl", EtcdVersions.BEFORE_UPGRADE);
        try (Program shell =
                Program.start(dir, List.of(Programs.require("bash"), "-c", script, etcdctl, etcd.endpoints()[0]))) {
            shell.process().waitFor();
        }
    }

    private List<String> keys() {
        return v3.kv().scan(Get.range(KeyRange.all())).stream()
                .map(KeyValue::key)
                .toList();
    }
}
