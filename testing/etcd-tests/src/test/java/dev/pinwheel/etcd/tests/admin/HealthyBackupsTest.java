package dev.pinwheel.etcd.tests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Maintenance.SnapshotProgress;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks that one download is enough for a healthy store, even if its latest revision is hard to find (C10.10). */
class HealthyBackupsTest {
    @TempDir
    private Path dir;

    @Test
    void embeddedCluster_isBackedUpInEveryState() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            backUpEveryState(cluster.endpoints().getFirst());
        }
    }

    @Tag("real-etcd")
    @Tag("more-etcd")
    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void realEtcd_isBackedUpInEveryState(String version) {
        try (RealEtcd cluster = RealEtcd.startVersion(version, 1)) {
            backUpEveryState(cluster.members().getFirst().endpoint());
        }
    }

    @Tag("real-etcd")
    @Tag("more-etcd")
    @Test
    void restoredWithRevisionBump_isBackedUp() throws IOException, InterruptedException {
        try (RealEtcd cluster = RealEtcd.startVersion("3.6", 1);
                EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            etcd.kv().put("a", "1");
            backUp(etcd, "one put");

            cluster.restartFrom("3.6", dir.resolve("etcd.db"), "--bump-revision=1000000", "--mark-compacted");

            assertThat(etcd.kv().get(Get.key("a")).header().revision()).isGreaterThan(1_000_000);
            backUp(etcd, "bumped");
            etcd.maintenance().defragment(cluster.members().getFirst().endpoint());
            backUp(etcd, "bumped and defragmented");
        }
    }

    private void backUpEveryState(URI endpoint) {
        try (EtcdClient etcd = V3Clients.builder().endpoints(List.of(endpoint)).build()) {
            Kv kv = etcd.kv();
            backUp(etcd, "empty");
            kv.put("a", "1");
            backUp(etcd, "one put");

            kv.delete("missing");
            var _ = kv.commit(Txn.when(Condition.missing("a")).then(Put.of("b", "")));
            var _ = etcd.leases().grant(Duration.ofMinutes(5));
            etcd.auth().roles().add("reader");
            backUp(etcd, "a lease, a role and writes that change nothing");

            long deletion = kv.delete(Delete.key("a")).header().revision();
            backUp(etcd, "a deletion");
            etcd.maintenance().compact(deletion);
            backUp(etcd, "a compacted deletion");
            etcd.maintenance().defragment(endpoint);
            backUp(etcd, "defragmented");

            for (int i = 0; i < 20; i++) {
                kv.put("large/" + i, "x".repeat(50_000));
            }
            backUp(etcd, "values that span pages");
        }
    }

    private void backUp(EtcdClient etcd, String state) {
        List<SnapshotProgress> reports = new ArrayList<>();
        etcd.maintenance().snapshot(dir.resolve("etcd.db"), reports::add);
        assertThat(reports)
                .as(state)
                .filteredOn(report -> report.written() == report.total())
                .hasSize(1);
    }
}
