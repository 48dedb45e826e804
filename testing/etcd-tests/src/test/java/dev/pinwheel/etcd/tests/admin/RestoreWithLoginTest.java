package dev.pinwheel.etcd.tests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests auth tokens that were issued before a restore. A token contains a Raft index, and etcd blocks the request until
 * it has reached that index. A restore resets the index, so requests with old tokens hang.
 */
@Tag("real-etcd")
@Tag("slow")
class RestoreWithLoginTest {

    @Test // K4.9
    void clientWithAnEarlierToken_logsInAgain(@TempDir Path dir) throws IOException, InterruptedException {
        try (RealEtcd cluster = RealEtcd.startVersion(V3Clients.VERSION, 1)) {
            prepare(cluster);
            try (EtcdClient etcd = V3Clients.withDefaultTimes()
                            .endpoints(cluster.endpoints())
                            .credentials("root", "secret")
                            .build();
                    Mirror mirror = etcd.kv().mirror(KeyRange.key("color"))) {
                etcd.maintenance().snapshot(dir.resolve("etcd.db"));
                etcd.kv().put("color", "after the backup");
                await().until(() -> mirror.get("color").map(KeyValue::value), Optional.of("after the backup")::equals);

                cluster.restartFrom(V3Clients.VERSION, dir.resolve("etcd.db"));

                await().atMost(Duration.ofMinutes(1))
                        .ignoreExceptionsMatching(thrown ->
                                thrown instanceof ClusterException || thrown instanceof DeadlineExceededException)
                        .untilAsserted(() -> {
                            assertThat(etcd.kv().get("color").map(KeyValue::value))
                                    .contains("in the backup");
                            assertThat(mirror.get("color").map(KeyValue::value)).contains("in the backup");
                        });
            }
        }
    }

    /**
     * Makes many writes and then enables authentication, so that tokens have a higher Raft index than the restored
     * cluster.
     */
    private static void prepare(RealEtcd cluster) {
        try (EtcdClient etcd =
                V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            for (int i = 0; i < 100; i++) {
                etcd.kv().put("color", "in the backup");
            }
            etcd.auth().roles().add("root");
            etcd.auth().users().add("root", "secret");
            etcd.auth().users().grant("root", "root");
            etcd.auth().enable();
        }
    }
}
