package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.compacted;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.progress;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.puts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedWatches;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request.Kind;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how watches handle progress notifications and compaction. Each test acts as the server. */
class WatchProgressTest {
    private static final long SECOND = FIRST + 1;
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.client();

    @AfterEach
    void close() {
        client.close();
    }

    private Watcher watch(long after) {
        return client.kv().watch(KeyRange.all(), WatchOptions.after(after));
    }

    private static long nextRevision(Watcher watcher) {
        return ((WatchEvent.Put) watcher.next(SOON).orElseThrow()).entry().modRevision();
    }

    private static WatchPosition at(long revision) {
        return new WatchPosition(WatchPosition.ApiVersion.V3, "", revision);
    }

    @Test // V1
    void progressNotificationOvertakenByCreated_skipsNoChange() throws InterruptedException {
        try (Mirror mirror = client.kv().mirror(KeyRange.all())) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 9));
            CompletableFuture<Void> awaited = CompletableFuture.runAsync(() -> mirror.await(at(9)), VirtualTime::start);
            assertThat(FakeWatches.request(server.received()).kind()).isEqualTo(Kind.PROGRESS);
            try (Watcher watcher = watch(4)) {
                next(server);
                server.send(created(SECOND, 9), progress(-1, 9), put(SECOND, 6), put(SECOND, 10));
                assertThat(nextRevision(watcher)).isEqualTo(6);
            }
            join(awaited, SOON);
        }
    }

    @Test // V5
    void reportForAMirror_leavesOtherWatchesToTheNextCheck() throws InterruptedException {
        try (Mirror mirror = client.kv().mirror(KeyRange.key("a"));
                Watcher quiet = client.kv().watch(KeyRange.key("quiet"))) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 1));
            next(server);
            server.send(created(SECOND, 1));
            for (long revision : List.of(8L, 9L)) {
                CompletableFuture<Void> awaited =
                        CompletableFuture.runAsync(() -> mirror.await(at(revision)), VirtualTime::start);
                assertThat(FakeWatches.request(server.received()).kind()).isEqualTo(Kind.PROGRESS);
                server.send(progress(-1, revision));
                join(awaited, SOON);
            }
            VirtualTime.settle();
            assertThat(quiet.position().revision())
                    .as("the first report is for all")
                    .isEqualTo(8);

            assertTakes(5_000, () -> assertThat(server.received()).isNotEmpty());
            server.send(progress(-1, 9));
            await().until(() -> quiet.position().revision() == 9);
        }
    }

    @Test // V4
    void compactedWatch_isCancelledAtTheMember() throws InterruptedException {
        try (Watcher watcher = watch(1)) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 9), compacted(FIRST, 5));
            assertThatThrownBy(watcher::next).isInstanceOf(WatchGapException.class);
            assertThat(next(server)).isEqualTo(new Request(Kind.CANCEL, FIRST));
        }
    }

    @Test // V5
    void mirrorWithoutReports_confirmsItselfAndNeverGoesBack() throws InterruptedException {
        try (Mirror mirror = client.withDeadline(SOON).kv().mirror(KeyRange.all())) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 1));
            long written = client.kv().put("a", "1").position().revision();
            client.kv().delete("a");
            mirror.await(at(written + 1));

            server.send(put(FIRST, written), puts(FIRST, "b", 1, List.of(written + 2)));
            mirror.await(at(written + 2));
            assertThat(mirror.get("a")).isEmpty();
        }
    }

    @Test // W11
    void watchThatBlocksProgressNotifications_isReopenedOneRevisionEarlier() throws InterruptedException {
        // Use different ranges, so that the client does not merge the two watches into one server-side watch.
        try (Watcher behind = client.kv().watch(KeyRange.key("quiet"), WatchOptions.after(4));
                Watcher atPresent = watch(9)) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 9));
            assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, 10));
            server.send(created(SECOND, 9));
            assertTakes(6_000, () -> assertThat(next(server)).isEqualTo(new Request(Kind.CANCEL, SECOND)));
            assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, 9));
            server.send(created(SECOND + 1, 9), put(SECOND + 1, 9), progress(-1, 9), put(SECOND + 1, 10));
            assertThat(nextRevision(atPresent)).isEqualTo(10);
            await().until(() -> behind.position().revision() == 9);
        }
    }

    // Health probes keep succeeding here, as they would if they used a different connection from the stream.
    @Test // V1, V3
    void silentStream_staysOnlyWhileItAnswersPings() throws InterruptedException {
        try (Watcher watcher = watch(4)) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 4));
            assertTakes(10_000, () -> ScriptedWatches.awaitPing(server));
            server.send(FakeWatches.refused("mvcc: watcher range is empty"));
            assertTakes(10_000, () -> ScriptedWatches.awaitPing(server));
            assertTakes(5_000, () -> assertThat(server.awaitCancelled()).isTrue());
            requested(etcd).send(created(SECOND, 5), put(SECOND, 5));
            assertThat(nextRevision(watcher)).isEqualTo(5);
        }
    }

    @ParameterizedTest // V1
    @CsvSource({
        "3.4.35, 4, 4",
        "3.4.36, 4, 5",
        "3.5.17, 4, 4",
        "3.5.18, 4, 5",
        "3.6.0-rc.1, 4, 5",
        "3.3.40, 4, 4",
        "4.0.0, 4, 5",
        "unknown, 4, 4",
        "3.4.23, 0, 1"
    })
    void memberThatLosesDeletions_isAskedOneRevisionEarlier(String version, long after, long start)
            throws InterruptedException {
        etcd.version(version);
        try (Watcher watcher = watch(after)) {
            ScriptedStream server = etcd.transport().stream();
            assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, start));
            server.send(created(FIRST, 9), put(FIRST, start), put(FIRST, after + 1));
            assertThat(nextRevision(watcher)).isEqualTo(after + 1);
        }
    }

    @Test // V1
    void memberThatHidesItsVersion_stillGetsTheWatch() throws InterruptedException {
        etcd.transport().onAny(_ -> ScriptedTransport.silence());
        try (EtcdClient usual = etcd.client();
                Watcher watcher = usual.kv().watch(KeyRange.all(), WatchOptions.after(4))) {
            ScriptedStream server = etcd.transport().stream();
            assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, 4));
            server.send(created(FIRST, 9), put(FIRST, 4), put(FIRST, 5));
            assertThat(nextRevision(watcher)).isEqualTo(5);
        }
    }

    @Test // Only recent etcd versions require authentication for the Status call.
    void memberThatWantsAUserForItsStatus_isRecent() throws InterruptedException {
        etcd.transport().onAny(_ -> ScriptedTransport.grpcError(3, "etcdserver: user name is empty"));
        try (Watcher watcher = watch(4)) {
            long start = next(etcd.transport().stream()).number();
            assertThat(start).isEqualTo(watcher.position().revision() + 1);
        }
    }
}
