package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.awaitPing;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.provider.BackgroundView;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests watches behind a simulated {@code etcd grpc-proxy}. The client must never ask the proxy to watch from an old
 * revision, which may be compacted.
 */
class WatchBehindProxyTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @AutoClose
    private final EtcdClient client = etcd.client();

    private ScriptedStream proxy() throws InterruptedException {
        ScriptedStream proxy = etcd.transport().stream();
        awaitPing(proxy);
        return proxy.send(FakeWatches.refusedWithoutHeader());
    }

    private static void assertEnds(Watcher watcher) {
        assertThatThrownBy(() -> watcher.next(SOON))
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContainingAll("etcd grpc-proxy", "load balancer", "etcd gateway");
    }

    @Test // V1.3
    void watches_endWithoutBeingSent() throws InterruptedException {
        try (Watcher old = client.kv().watch(KeyRange.all(), WatchOptions.after(4));
                Watcher recent = client.kv().watch(KeyRange.all())) {
            ScriptedStream proxy = proxy();

            assertEnds(old);
            assertEnds(recent);
            assertThat(proxy.hasMore()).isFalse();
        }
    }

    @Test // V1.3
    void watchThatMovesFromAMemberToTheProxy_endsWithoutBeingSent() throws InterruptedException {
        try (Watcher watcher = client.kv().watch(KeyRange.all())) {
            requested(etcd).send(created(FIRST, 1)).lose();
            ScriptedStream proxy = proxy();

            assertEnds(watcher);
            assertThat(proxy.hasMore()).isFalse();
        }
    }

    @Test // V1.3
    void serverThatIgnoresTheWatchId_endsTheWatch() throws InterruptedException {
        try (Watcher watcher = client.kv().watch(KeyRange.all())) {
            requested(etcd).send(created(0, 1), put(0, 2));

            assertEnds(watcher);
        }
    }

    @Test // V1.3
    void memberAfterAProxy_getsWatchesAgain() throws InterruptedException {
        try (Watcher refused = client.kv().watch(KeyRange.all())) {
            ScriptedStream proxy = proxy();
            assertEnds(refused);
            proxy.lose();
            VirtualTime.settle();
        }
        try (Watcher watcher = client.kv().watch(KeyRange.all())) {
            requested(etcd).send(created(FIRST + 1, 1), put(FIRST + 1, 2));

            assertThat(watcher.next(SOON)).isPresent();
        }
    }

    @Test // V1.5, V5.8: A proxy assigns its own watch IDs, and may respond to concurrent requests out of order.
    void ownMirrors_areRequestedOneAtATime_andNotMerged() throws InterruptedException {
        try (Mirror first = BackgroundView.mirrorOf(client, KeyRange.key("a"));
                Mirror second = BackgroundView.mirrorOf(client, KeyRange.key("a"))) {
            ScriptedStream proxy = proxy();
            for (int id = 0; id < 2; id++) {
                assertThat(next(proxy).kind()).isEqualTo(Request.Kind.CREATE);
                assertThat(proxy.hasMore()).isFalse();
                proxy.send(created(id, 1));
            }

            proxy.send(put(1, 2));

            VirtualTime.settle();
            assertThat(first.entries()).isEmpty();
            assertThat(second.entries()).hasSize(1);
        }
    }

    @Test // V2.3
    void proxyThatRejectsALaterPing_keepsItsStream() throws InterruptedException {
        try (Mirror mirror = BackgroundView.mirrorOf(client, KeyRange.key("a"))) {
            ScriptedStream proxy = proxy();
            next(proxy);
            proxy.send(created(0, 1));
            VirtualTime.assertTakes(10_000, () -> awaitPing(proxy));

            proxy.send(FakeWatches.refusedWithoutHeader(), put(0, 2));

            VirtualTime.settle();
            assertThat(mirror.entries()).hasSize(1);
        }
    }

    @Test // V1.5
    void ownMirror_afterALostStream_reloadsSilentlyInsteadOfResuming() throws InterruptedException {
        try (ClientLog log = new ClientLog();
                Mirror mirror = BackgroundView.mirrorOf(client, KeyRange.key("a"))) {
            ScriptedStream first = proxy();
            assertThat(next(first)).isEqualTo(new Request(Request.Kind.CREATE, 2));
            long missed = client.kv().put("a", "missed").header().revision();

            first.send(created(0, 1)).lose();

            assertThat(next(proxy())).isEqualTo(new Request(Request.Kind.CREATE, missed + 1));
            assertThat(mirror.entries()).map(KeyValue::value).containsExactly("missed");
            assertThat(log.warningsContaining("watch")).isEmpty();
        }
    }

    @Test // V1.5
    void watchOfARegistration_afterALostStream_startsFromANewRead() throws InterruptedException {
        var _ = client.leases().register(Put.of("a", "1"), Duration.ofMinutes(10));
        ScriptedStream first = proxy();
        long start = next(first).number();
        client.kv().put("other", "");

        first.send(created(0, start - 1)).lose();

        assertThat(next(proxy())).isEqualTo(new Request(Request.Kind.CREATE, start + 1));
    }
}
