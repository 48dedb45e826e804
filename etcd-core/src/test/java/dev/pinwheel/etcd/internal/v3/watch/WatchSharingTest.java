package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.compacted;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.progress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request.Kind;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when several client watches share one server-side watch (V2.5). Each test acts as the server, and starts with
 * one watch that is open after revision 4.
 */
class WatchSharingTest {
    private static final long SECOND = FIRST + 1;
    private static final KeyRange KEY = KeyRange.key("a");
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.client();
    private final Watcher first = client.kv().watch(KEY, WatchOptions.after(4));
    private final List<Watcher> others = new ArrayList<>();
    private ScriptedStream server;

    @BeforeEach
    void createFirst() throws InterruptedException {
        server = requested(etcd).send(created(FIRST, 9));
    }

    @AfterEach
    void close() {
        client.close();
    }

    /** Opens another watch, and sends the server's "created" response for it. */
    private Watcher open(EtcdClient view, KeyRange range, WatchOptions options) throws InterruptedException {
        Watcher watcher = view.kv().watch(range, options);
        others.add(watcher);
        assertThat(next(server).kind()).isEqualTo(Kind.CREATE);
        server.send(created(FIRST + others.size(), 9));
        return watcher;
    }

    private Watcher openAfter(long revision) throws InterruptedException {
        return open(client, KEY, WatchOptions.after(revision));
    }

    private Watcher openShared() throws InterruptedException {
        Watcher second = openAfter(4);
        assertCancelled(SECOND);
        return second;
    }

    private void assertCancelled(long id) throws InterruptedException {
        assertThat(next(server)).isEqualTo(new Request(Kind.CANCEL, id));
    }

    private static void assertGets(Watcher watcher, long... revisions) {
        for (long revision : revisions) {
            assertThat(watcher.next(SOON).orElseThrow())
                    .isInstanceOfSatisfying(
                            WatchEvent.Put.class,
                            put -> assertThat(put.entry().modRevision()).isEqualTo(revision));
        }
    }

    @Test
    void sameStart_sharesUntilTheLastIsClosed() throws InterruptedException {
        Watcher second = openShared();
        server.send(put(FIRST, 5), put(SECOND, 5));
        assertGets(first, 5);

        first.close();
        server.send(put(FIRST, 6));
        assertGets(second, 5, 6);
        assertThat(server.hasMore()).isFalse();

        second.close();
        assertCancelled(FIRST);
    }

    @Test
    void earlierStart_getsItsOwnHistoryAndThenShares() throws InterruptedException {
        Watcher second = openAfter(2);
        server.send(put(FIRST, 5), put(SECOND, 3), put(FIRST, 6), put(SECOND, 5), put(SECOND, 6), put(FIRST, 7));

        assertCancelled(SECOND);
        assertGets(first, 5, 6, 7);
        assertGets(second, 3, 5, 6, 7);
    }

    @Test
    void laterStart_seesNothingEarlierAndTheOlderWatchStays() throws InterruptedException {
        Watcher second = openAfter(6);
        server.send(put(FIRST, 5), put(FIRST, 6), put(FIRST, 7));

        assertCancelled(SECOND);
        assertGets(first, 5, 6, 7);
        assertGets(second, 7);
    }

    @Test
    void quietRange_isSharedAfterAReport() throws InterruptedException {
        Watcher second = openAfter(6);
        server.send(progress(-1, 10));
        assertCancelled(SECOND);

        server.send(progress(-1, 20));
        await().until(() -> second.position().revision() == 20);
    }

    @Test
    void otherRangeNamespaceOrOptions_isNotShared() throws InterruptedException {
        WatchOptions same = WatchOptions.after(4);
        open(client, KeyRange.prefix("a"), same);
        open(client.withNamespace("other/"), KEY, same);
        open(client, KEY, same.withoutPuts());
        open(client, KEY, same.withoutDeletes());
        open(client, KEY, same.withPrevious());
        open(client, KEY, same.snapshotAfterGap()); // This option is client-side only, so this last watch is shared.

        assertCancelled(FIRST + 6);
    }

    @Test
    void responseInParts_letsNoneJoinBeforeItsEnd() throws InterruptedException {
        byte[] part = put(FIRST, 5);
        byte[] isFragment = {0x38, 1};
        server.send(
                ByteBuffer.allocate(part.length + 2).put(isFragment).put(part).array(), progress(FIRST, 4));
        Watcher second = openAfter(4);
        server.send(put(FIRST, 6), put(SECOND, 5), put(SECOND, 6));

        assertGets(first, 5, 6);
        assertGets(second, 5, 6);
        assertCancelled(SECOND);
    }

    @Test
    void rightThatWasRevoked_refusesOnlyTheNewWatch() throws InterruptedException {
        Watcher second = client.kv().watch(KEY, WatchOptions.after(4));
        next(server);
        server.send(
                put(FIRST, 5),
                FakeWatches.refused("rpc error: code = PermissionDenied desc = etcdserver: permission denied"));

        assertThatThrownBy(second::next).isInstanceOf(RefusedException.class);
        assertGets(first, 5);
    }

    @Test
    void compaction_isAGapForEachAndNoneJoinsLater() throws InterruptedException {
        Watcher second = openShared();
        server.send(compacted(FIRST, 8));
        assertThatThrownBy(first::next).isInstanceOf(WatchGapException.class);
        assertThatThrownBy(second::next).isInstanceOf(WatchGapException.class);
        assertCancelled(FIRST);

        Watcher third = openAfter(4);
        server.send(compacted(SECOND + 1, 8));
        assertThatThrownBy(third::next).isInstanceOf(WatchGapException.class);
    }

    @Test // V4.2
    void compactionOfDeliveredChanges_isNoGap() throws InterruptedException {
        Watcher second = openShared();
        server.send(put(FIRST, 5), put(FIRST, 6), compacted(FIRST, 6));
        assertCancelled(FIRST);

        assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, 7));
        server.send(created(FIRST + 2, 9));
        assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, 7));
        server.send(created(FIRST + 3, 9), put(FIRST + 2, 7));
        assertGets(first, 5, 6, 7);
        assertGets(second, 5, 6, 7);
    }

    @Test
    void lostStream_resumesEach() throws InterruptedException {
        Watcher second = openShared();
        server.send(put(FIRST, 5)).lose();

        server = requested(etcd).send(created(FIRST + 2, 9));
        assertThat(next(server)).isEqualTo(new Request(Kind.CREATE, 6));
        server.send(created(FIRST + 3, 9), put(FIRST + 2, 6));
        assertGets(first, 5, 6);
        assertGets(second, 5, 6);
    }

    @Test
    void eventThatWaitsForManyWatches_countsOnce() throws InterruptedException {
        for (int i = 0; i < 80; i++) {
            openAfter(4);
            assertCancelled(SECOND + i);
        }
        for (long revision = 5; revision < 10; revision++) {
            server.send(FakeWatches.puts(FIRST, "a", 1_000_000, List.of(revision)));
            assertGets(first, revision);
        }

        others.forEach(other -> assertGets(other, 5, 6, 7, 8, 9));
        assertThat(etcd.transport().hasStream()).isFalse();
    }

    @Test
    void slowConsumer_leavesAndTheOtherGoesOn() throws InterruptedException {
        Watcher slow = openShared();
        for (long revision = 5; revision < 30; revision++) {
            server.send(FakeWatches.puts(FIRST, "a", 1_000_000, List.of(revision)));
            assertGets(first, revision);
        }
        assertThat(server.hasMore()).isFalse();

        long last = 4;
        while (!etcd.transport().hasStream()) {
            assertGets(slow, ++last);
        }
        assertThat(last - 4).as("events in memory").isLessThan(20);
        assertThat(next(etcd.transport().stream()).number()).isBetween(last + 1, last + 2);
    }
}
