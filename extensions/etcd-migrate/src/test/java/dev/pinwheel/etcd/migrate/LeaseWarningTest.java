package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseWarningTest extends WithCluster {

    @BeforeEach
    void enableAuthentication() {
        Auth auth = v3.auth();
        for (String name : List.of("root", "mover")) {
            auth.users().add(name, "secret");
            auth.roles().add(name);
            auth.users().grant(name, name);
        }
        auth.roles().grant("mover", PermissionType.READ_WRITE, KeyRange.all());
        auth.enable();
    }

    @ParameterizedTest
    @CsvSource({"mover, 1000, 0", "mover, 1001, 1", "root, 1001, 0"})
    void overAThousandKeys_warnOnce_unlessTheUserIsRoot(String user, int count, int warnings) {
        try (ClientLog log = new ClientLog();
                EtcdClient client = EtcdClient.builder()
                        .endpoints(etcd.endpoints())
                        .credentials(user, "secret")
                        .deadline(LIMIT)
                        .responseTimeout(LIMIT)
                        .build()) {
            LeaseWarning warning = new LeaseWarning(client);

            warning.beforeCopying(count);
            warning.beforeCopying(count);

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("role root"))
                    .hasSize(warnings);
        }
    }

    @Test
    void command_withManyLeasedKeys_printsTheWarning(@TempDir Path dir) throws IOException {
        set("permanent=1");
        keys.set("/app/sessions", "", SetOptions.dir().withTtl(HOUR));
        setMany(1_001, "sessions");
        Path password = Files.writeString(dir.resolve("password"), "secret");

        Command copy = run("--from=/app", "--ttl", "--to-user=mover", "--to-password-file=" + password);

        assertThat(copy.stopAfter("role root").output()).contains("warning: 1001 keys with a TTL");
    }
}
