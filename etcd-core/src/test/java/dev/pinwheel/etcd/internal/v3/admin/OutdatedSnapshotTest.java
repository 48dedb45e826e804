package dev.pinwheel.etcd.internal.v3.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Route;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups through a proxy that can send the check and the download to different members (C10.10). */
class OutdatedSnapshotTest {
    private static final byte[] REVISION_1 = Snapshots.real("3.6", "empty");
    private static final byte[] REVISION_3 = Snapshots.real("3.6", "deleted");

    private final FakeMember checked = new FakeMember();
    private final List<HttpRequest> downloads = new CopyOnWriteArrayList<>();

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void outdatedDownloads_areRepeatedUntilOneHasTheRevision(int outdated) {
        checked.revision = 3;

        backUp(download -> download <= outdated ? REVISION_1 : REVISION_3);

        assertThat(dir.resolve("db")).hasBinaryContent(REVISION_3);
        assertThat(downloads).hasSize(outdated + 1);
        assertThat(dir).isDirectoryNotContaining("glob:**.{stale,part}");
    }

    @Test
    void everyDownloadIsOutdated_savesTheLastOneBesideTheBackup() throws IOException {
        Path backup = Files.writeString(dir.resolve("db"), "good");
        checked.revision = 4;

        assertThatThrownBy(() -> backUp(_ -> REVISION_3))
                .isInstanceOf(ClusterException.class)
                .hasMessageContainingAll("may be stale", "lacks revision 4", "saved as " + dir.resolve("db.stale"));

        assertThat(backup).hasContent("good");
        assertThat(dir.resolve("db.stale")).hasBinaryContent(REVISION_3);
        assertThat(downloads).hasSize(4);
    }

    @Test
    void revisionIsCompactedAfterTheCheck_oneDownloadIsEnough() {
        checked.revision = 2;

        backUp(_ -> Snapshots.real("3.6", "compacted"));

        assertThat(downloads).hasSize(1);
    }

    /** A member that lags behind a busy leader would never have the revision of the latest check. */
    @Test
    void busyCluster_laggingMemberCatchesUpWithAnEarlierCheck() {
        checked.revision = 2;

        backUp(download -> {
            checked.revision = 2L + download;
            return download < 3 ? REVISION_1 : REVISION_3;
        });

        assertThat(dir.resolve("db")).hasBinaryContent(REVISION_3);
    }

    @Test
    void connectionIsReplacedDuringAnOutdatedDownload_itsSuccessorIsChecked() {
        checked.revision = 3;
        List<Route> checks = new CopyOnWriteArrayList<>();
        FakeNetwork network = new FakeNetwork(_ -> request -> {
            if (FakeMember.is(request, "Snapshot")) {
                downloads.add(request);
                byte[] file = downloads.size() < 3 ? REVISION_1 : REVISION_3;
                return new Reaction.Late(Duration.ofSeconds(10), Snapshots.download(file));
            }
            if (downloads.size() == 2
                    && request.route().equals(downloads.getLast().route())) {
                return ScriptedTransport.grpcError(14, "etcdserver: no leader");
            }
            checks.add(request.route());
            return checked.apply(request);
        });
        try (EtcdClient client = network.client("http://proxy:1").build()) {
            client.maintenance().snapshot(dir.resolve("db"));
        }

        assertThat(downloads)
                .map(HttpRequest::route)
                .hasSize(3)
                .doesNotHaveDuplicates()
                .isSubsetOf(checks);
    }

    /** Takes a backup. {@code files} gets the number of each download, starting at 1. */
    private void backUp(IntFunction<byte[]> files) {
        FakeNetwork network = new FakeNetwork(_ -> request -> react(request, files));
        try (EtcdClient client = network.client("http://proxy:1").build()) {
            client.maintenance().snapshot(dir.resolve("db"));
        }
    }

    private Reaction react(HttpRequest request, IntFunction<byte[]> files) {
        if (!FakeMember.is(request, "Snapshot")) {
            return checked.apply(request);
        }
        downloads.add(request);
        return Snapshots.download(files.apply(downloads.size()));
    }
}
