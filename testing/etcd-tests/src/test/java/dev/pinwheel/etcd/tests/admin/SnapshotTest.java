package dev.pinwheel.etcd.tests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.examples.AdministrationExample;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Maintenance.SnapshotProgress;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshots of a real cluster, including when a member is killed or paused during the download. */
@Tag("real-etcd")
@Tag("slow")
class SnapshotTest {
    private static final String VERSION = AdministrationTest.VERSION;

    /** The number of 1 MiB values to store. The snapshot must be too large to fit in the network buffers. */
    private static final int ENTRIES = 40;

    @AutoClose
    private static RealEtcd cluster;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start() {
        cluster = RealEtcd.startVersion(VERSION, 3, Timeouts.STABLE_LEADER);
        try (EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            for (int i = 0; i < ENTRIES; i++) {
                etcd.kv().put("large/" + i, Bytes.of(new byte[1 << 20]));
            }
            long last = etcd.kv().put("color", "blue").header().revision();
            // Wait for all members, because a snapshot contains only the writes that its member has applied.
            AdministrationTest.awaitRevision(etcd, cluster, last);
        }
    }

    @Test
    void snapshot_isRestoredByEtcdsTool() throws IOException, InterruptedException {
        Path file = Files.writeString(dir.resolve("etcd.db"), "the last one");
        List<SnapshotProgress> progress = new ArrayList<>();
        try (EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            etcd.maintenance().snapshot(file, progress::add);
        }
        assertThat(progress)
                .extracting(SnapshotProgress::written)
                .isSorted()
                .last()
                .isEqualTo(progress.get(0).total());
        assertThat(files()).containsExactly(file);
        try (RealEtcd restored = RealEtcd.restore(VERSION, file);
                EtcdClient etcd =
                        AdministrationTest.client(restored.endpoints()).build()) {
            assertThat(etcd.kv().get("color").map(KeyValue::value)).contains("blue");
        }
    }

    @Test
    void memberEndsMeanwhile_anotherOneSendsTheSnapshot() throws IOException {
        assertNextMemberSendsSnapshot(RealEtcd.Member::kill, RealEtcd.Member::restart);
    }

    @Test
    void memberStopsMeanwhile_anotherOneSendsTheSnapshot() throws IOException {
        assertNextMemberSendsSnapshot(RealEtcd.Member::pause, RealEtcd.Member::resume);
    }

    /** Leaves out the leader, because this cluster's election can take longer than a snapshot waits for a quorum. */
    private static List<URI> followers() {
        try (EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            List<URI> leader = etcd.members().leader().clientUrls();
            return cluster.members().stream()
                    .map(RealEtcd.Member::endpoint)
                    .filter(endpoint -> !leader.contains(endpoint))
                    .toList();
        }
    }

    private void assertNextMemberSendsSnapshot(Consumer<RealEtcd.Member> fail, Consumer<RealEtcd.Member> recover)
            throws IOException {
        Path file = dir.resolve("etcd.db");
        Set<URI> senders = new LinkedHashSet<>();
        try (EtcdClient etcd = Timeouts.lengthen(EtcdClient.builder())
                .transport(V3Clients.TRANSPORT)
                .endpoints(followers())
                .build()) {
            etcd.kv().get("color");
            etcd.maintenance().snapshot(file, progress -> {
                if (senders.isEmpty()) {
                    fail.accept(cluster.member(progress.endpoint()));
                }
                senders.add(progress.endpoint());
            });
        } finally {
            senders.stream().limit(1).map(cluster::member).forEach(recover);
        }
        assertThat(senders).hasSizeGreaterThan(1);
        assertThat(files()).containsExactly(file);
        assertThat(Files.size(file)).isGreaterThan((long) ENTRIES << 20);
    }

    @Test
    void onlyMemberEnds_leavesNothingBehind() throws IOException {
        AtomicBoolean isKilled = new AtomicBoolean();
        RealEtcd.Member only = cluster.member(followers().get(0));
        try (EtcdClient etcd =
                AdministrationTest.client(only.endpoint().toString()).build()) {
            assertThatThrownBy(() -> etcd.maintenance().snapshot(dir.resolve("etcd.db"), _ -> {
                        if (isKilled.compareAndSet(false, true)) {
                            only.kill();
                        }
                    }))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("no endpoint sent a complete snapshot (1 tried)");
        } finally {
            only.restart();
        }
        assertThat(files()).isEmpty();
    }

    @Test // F12
    void interrupt_endsTheSnapshot() throws IOException {
        try (EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            assertThatThrownBy(() -> etcd.maintenance()
                            .snapshot(
                                    dir.resolve("etcd.db"),
                                    _ -> Thread.currentThread().interrupt()))
                    .isInstanceOf(CallCancelledException.class);
        }
        assertThat(Thread.interrupted()).isTrue();
        assertThat(files()).isEmpty();
    }

    @Test
    void exampleOfTheDocumentation_savesASnapshot() {
        Path file = dir.resolve("etcd.db");
        try (EtcdClient etcd = AdministrationTest.client(cluster.endpoints()).build()) {
            AdministrationExample.maintain(etcd, file);
        }
        assertThat(file).isNotEmptyFile();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.toList();
        }
    }
}
