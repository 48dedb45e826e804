package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.client.VirtualTime.start;
import static dev.pinwheel.etcd.internal.client.WatchScripts.change;
import static dev.pinwheel.etcd.internal.client.WatchScripts.cutOff;
import static dev.pinwheel.etcd.internal.client.WatchScripts.dirDeleted;
import static dev.pinwheel.etcd.internal.client.WatchScripts.empty;
import static dev.pinwheel.etcd.internal.client.WatchScripts.open;
import static dev.pinwheel.etcd.internal.client.WatchScripts.read;
import static dev.pinwheel.etcd.internal.client.WatchScripts.refused;
import static dev.pinwheel.etcd.internal.client.WatchScripts.slow;
import static dev.pinwheel.etcd.internal.client.WatchScripts.woken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.WatchScripts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatcherTest {
    private final ScriptedTransport transport = new ScriptedTransport();
    private final EtcdV2Client client = ScriptedClients.abc(transport);

    @AfterEach
    void close() {
        client.close();
    }

    @Test // W2
    void watchFromNow_startsWithAQuorumRead() {
        transport.on("a", read(7, 3), change(8), open(8));

        try (Watcher watcher = client.keys().watcher("/foo")) {
            assertThat(watcher.next().index()).isEqualTo(8);
            await().untilAsserted(() -> assertThat(targets())
                    .containsExactly(
                            "/v2/keys/foo?quorum=true",
                            "/v2/keys/foo?wait=true&waitIndex=8",
                            "/v2/keys/foo?wait=true&waitIndex=9"));
        }
    }

    @Test // W2
    void missingKey_canBeWatchedFromNow() {
        transport.on("a", refused(404, 100, 7), change(8), open(8));

        try (Watcher watcher = client.keys().watcher("/foo", WatchOptions.recursive())) {
            assertThat(watcher.next().index()).isEqualTo(8);
        }
        assertThat(targets().get(1)).isEqualTo("/v2/keys/foo?wait=true&waitIndex=8&recursive=true");
    }

    @Test
    void guestAtNamespaceRoot_switchesPathWhenDenied_untilBothAreDenied() {
        Reaction denied = refused(401, 110, 0);
        transport.on("a", read(7, 3), denied, change(8), change(9), denied, denied);

        try (Watcher watcher = client.keys().namespace("/foo").watcher("/", WatchOptions.recursive())) {
            assertThat(watcher.next().index()).isEqualTo(8);
            assertThat(watcher.next().index()).isEqualTo(9);
            assertThatThrownBy(watcher::next).isInstanceOf(KeysException.class);
        }
        assertThat(targets())
                .extracting(target -> target.contains("/foo/"))
                .containsExactly(true, true, false, false, false, true);
    }

    @Test
    void guestAtNamespaceRoot_deniedReadAfterAGap_switchesPath() {
        transport.on("a", read(7, 3), refused(400, 401, 2000), refused(401, 110, 0), read(2000, 1500), open(2000));
        WatchOptions options = WatchOptions.recursive().withOnGap(OnGap.RESYNC);

        try (Watcher watcher = client.keys().namespace("/foo").watcher("/", options)) {
            assertThat(watcher.next()).isInstanceOf(WatchEvent.Gap.class);
        }
        assertThat(targets().get(3)).isEqualTo("/v2/keys/foo?recursive=true&quorum=true");
    }

    @Test // W3
    void liveEvent_isPolledFromTheHistory() {
        transport.on("a", woken(7, 12), change(9), change(12), open(12));

        try (Watcher watcher = after(7)) {
            assertThat(watcher.next().index()).isEqualTo(9);
            assertThat(watcher.next().index()).isEqualTo(12);
        }
    }

    @Test // W4
    void brokenConnection_nextPollGoesToAnotherEndpoint() {
        transport.on("a", reset()).on("b", refuse()).on("c", change(8), open(8));

        try (Watcher watcher = after(7)) {
            assertThat(watcher.next().index()).isEqualTo(8);
        }
        assertThat(transport.hosts()).startsWith("a", "b", "c");
        assertThat(targets())
                .startsWith(
                        "/v2/keys/foo?wait=true&waitIndex=8",
                        "/v2/keys/foo?wait=true&waitIndex=8",
                        "/v2/keys/foo?wait=true&waitIndex=8");
    }

    @Test // W4
    void emptyResponse_movesThePosition() {
        transport.on("a", empty(40), open(40));

        try (Watcher watcher = after(7)) {
            await().untilAsserted(() ->
                    assertThat(watcher.position()).isEqualTo(new WatchPosition(ApiVersion.V2, "cafe", 40)));
        }
    }

    @Test // W4
    void emptyBodyWithoutFraming_provesNothing() {
        transport.on("a", cutOff(40)).on("b", change(9), open(40));

        try (Watcher watcher = after(7)) {
            assertThat(watcher.next().index()).isEqualTo(9);
        }
        assertThat(targets().subList(0, 2)).containsOnly("/v2/keys/foo?wait=true&waitIndex=8");
    }

    @Test // W4
    void lateEvent_isNoticedOnASecondConnection() {
        transport.on("a", open(40), change(9)).on("b", change(9), open(40));

        try (Watcher watcher = after(7)) {
            assertThat(watcher.next().index()).isEqualTo(9);
        }
        assertThat(transport.hosts()).startsWith("a", "a", "b");
        assertThat(targets().subList(0, 3)).containsOnly("/v2/keys/foo?wait=true&waitIndex=8");
    }

    @Test // W4
    void slowEvent_isAwaited_onABusyStore() {
        transport.onPath("a", "/v2/keys/foo", slow(8)).onPath("a", "/v2/keys/busy", manyOpen());

        // The first watch's polls show the client that the store's index is rising quickly.
        try (Watcher busy = client.keys().watcher("/busy", WatchOptions.after(7));
                Watcher watcher = after(7)) {
            assertThat(watcher.next().index()).isEqualTo(8);
            assertThat(busy.next(Duration.ZERO)).isEmpty();
        }
        assertThat(transport.hosts()).containsOnly("a");
        assertThat(transport.count("a", "/v2/keys/busy")).isGreaterThan(5);
    }

    private static Reaction[] manyOpen() {
        return IntStream.range(0, 100).mapToObj(i -> open(i * 300L + 7)).toArray(Reaction[]::new);
    }

    @Test // W4
    void busyStore_secondSilentPollMovesTheWatch() {
        transport.on("a", open(300), open(600), open(600));

        try (Watcher watcher = after(7)) {
            await().until(() -> watcher.position().revision() == 300);
        }
        await().until(() -> targets().contains("/v2/keys/foo?wait=true&waitIndex=301"));
    }

    @Test // F14
    void lastTrustedEndpointStops_suspectsAreTried() {
        try (EtcdV2Client hurried = ScriptedClients.warm(
                ScriptedClients.clientOf(transport, "a", "b", "c").responseTimeout(Duration.ofMillis(500)))) {
            transport.on("a", silence(), change(8), open(8)).on("b", silence());
            transport.on("c", refuse(), refuse(), refuse(), refuse(), refuse(), refuse());
            try (Watcher watcher = hurried.keys().watcher("/foo", WatchOptions.after(7))) {
                assertThat(watcher.next().index()).isEqualTo(8);
            }
        }
        assertThat(transport.hosts()).startsWith("a", "b", "c").hasSizeLessThan(10);
    }

    @Test // F14
    void silentEndpoint_isTriedLast() {
        try (EtcdV2Client hurried = ScriptedClients.warm(
                ScriptedClients.clientOf(transport, "a", "b").responseTimeout(Duration.ofMillis(500)))) {
            transport.on("a", silence()).on("b", change(8), open(8));
            try (Watcher watcher = hurried.keys().watcher("/foo", WatchOptions.after(7))) {
                assertThat(watcher.next().index()).isEqualTo(8);
            }
            await().until(() -> hurried.endpoints().get(1).getHost().equals("a"));
        }
    }

    @Test // E4
    void refusal_endsTheWatch() {
        transport.on("a", refused(401, 110, 0));

        try (Watcher watcher = after(7)) {
            assertThatThrownBy(watcher::next)
                    .isInstanceOfSatisfying(
                            KeysException.class,
                            refused -> assertThat(refused.number()).isEqualTo(110));
        }
    }

    @Test // E3
    void repeatedInvalidResponses_endTheWatch() {
        transport.onAny(_ -> text(200, "text/html", "<html>"));

        try (Watcher watcher = after(7)) {
            assertThatThrownBy(watcher::next).isInstanceOf(InvalidResponseException.class);
        }
    }

    @Test
    void firstRead_failsLikeACall() {
        assertThatThrownBy(() -> client.keys().watcher("/foo")).isInstanceOf(ClusterException.class);
        assertThatThrownBy(() -> client.keys().watcher("/a/../b")).isInstanceOf(IllegalArgumentException.class);
        transport.on("a", silence()).on("b", silence()).on("c", silence());
        assertThatThrownBy(
                        () -> client.withDeadline(ScriptedClients.SHORT).keys().watcher("/foo"))
                .isInstanceOf(DeadlineExceededException.class);
    }

    @Test // F12
    void deadline_limitsTheFirstRead_notTheWatch() {
        transport.on("a", read(7, 3), change(8), woken(8, 9), open(9));

        try (Watcher watcher = client.withDeadline(Duration.ofSeconds(2)).keys().watcher("/foo")) {
            assertThat(watcher.next().index()).isEqualTo(8);
            assertThat(watcher.next().index()).isEqualTo(9);
            assertThat(watcher.next(Duration.ofMillis(2_100))).isEmpty();
        }
    }

    @Test // W11
    void storedPosition_continuesTheWatch() {
        transport.on("a", change(8), open(8), change(9), open(9));
        String stored;
        try (Watcher first = after(7)) {
            first.next();
            stored = first.position().toString();
            // Wait for this watcher's second poll, so that it can't interleave with the next watcher's polls.
            await().until(() -> transport.sent().size() >= 2);
        }

        try (Watcher second = client.keys().watcher("/foo", WatchOptions.from(WatchPosition.parse(stored)))) {
            assertThat(targets()).endsWith("/v2/keys/foo?wait=true&waitIndex=9");
            assertThat(second.next().index()).isEqualTo(9);
        }
    }

    @Test
    void zeroTimeout_doesNotWait() {
        transport.on("a", change(8), open(8));

        try (Watcher watcher = after(7)) {
            await().until(() -> watcher.next(Duration.ZERO).isPresent());
            assertThat(watcher.next(Duration.ZERO)).isEmpty();
            assertThatThrownBy(() -> watcher.next(Duration.ofNanos(-1))).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test // E1
    void interruptBeforeTheEvent_keepsTheEvent() {
        transport.on("a", change(8), open(8));

        try (Watcher watcher = after(7)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(watcher::next).isInstanceOf(CallCancelledException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(watcher.next().index()).isEqualTo(8);
        }
    }

    @Test // W8
    void unreadEvent_onlyOneMoreIsFetched() {
        transport.onAny(WatchScripts::endless);

        try (Watcher watcher = after(7)) {
            await().until(() -> watcher.next(Duration.ofSeconds(5)).isPresent());
            pass(Duration.ofMillis(200));
            assertThat(transport.sent()).hasSize(2);
            assertThat(watcher.position().revision())
                    .as("not ahead of what was taken")
                    .isEqualTo(8);
            List<Long> indexes = new ArrayList<>();
            for (WatchEvent event : watcher) {
                indexes.add(event.index());
                assertThat(watcher.position()).isEqualTo(event.position());
                if (indexes.size() == 100) {
                    break;
                }
            }
            assertThat(indexes.get(99)).isEqualTo(108);
        }
    }

    @Test // W4
    void manyWatches_fewOpenASecondPoll() {
        transport.on("a", open(7));
        List<Watcher> watchers = IntStream.range(0, 50).mapToObj(_ -> after(7)).toList();

        // The first watch polls again within a second. The others reuse the store index that it sees.
        pass(Duration.ofSeconds(3));
        assertThat(transport.count("a", "/v2/keys/foo")).isStrictlyBetween(50L, 70L);
        watchers.forEach(Watcher::close);
    }

    @Test // W9
    void close_endsTheExchangeAndTheWait() {
        transport.on("a", open(7));
        Watcher watcher = after(7);
        CompletableFuture<WatchEvent> waiting = inBackground(watcher::next);

        watcher.close();
        watcher.close();

        assertThatThrownBy(() -> join(waiting)).hasCauseInstanceOf(CallCancelledException.class);
        await().until(() -> transport.aborted() == 1);
        assertThatThrownBy(watcher::next)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
        assertThat(watcher.iterator().hasNext()).isFalse();
    }

    @Test // E1
    void interrupt_keepsTheFlag_andLeavesTheWatcherOpen() throws InterruptedException {
        transport.on("a", open(7));
        try (Watcher watcher = after(7)) {
            CompletableFuture<Boolean> flag = new CompletableFuture<>();
            Thread thread = start(() -> {
                assertThatThrownBy(watcher::next).isInstanceOf(CallCancelledException.class);
                flag.complete(Thread.currentThread().isInterrupted());
            });
            settle();
            thread.interrupt();

            assertThat(join(flag)).isTrue();
            assertThat(watcher.next(Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void closedClient_endsWaitingWatches() {
        Watcher between = after(7); // Every member refuses connections, so the watch backs off.
        await().until(() -> transport.sent().size() > 4);

        client.close();

        assertThatThrownBy(between::next)
                .isInstanceOf(CallCancelledException.class)
                .hasMessageContaining("the client was closed");
        assertThatThrownBy(() -> after(7)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void namespace_isRemovedFromEvents() {
        transport.on("a", change("/app/one/foo", 8, "cafe"), dirDeleted("/app", 9), open(9));

        try (Watcher watcher = client.keys()
                .namespace("/app/one")
                .watcher("/foo", WatchOptions.after(7).withRecursive())) {
            assertThat(key(watcher.next())).isEqualTo("/foo");
            assertThat(key(watcher.next())).isEqualTo("/");
        }
        assertThat(targets().get(0)).isEqualTo("/v2/keys/app/one/foo?wait=true&waitIndex=8&recursive=true");
    }

    @Test
    void namespace_isRemovedFromSnapshots() {
        transport.on("a", refused(400, 401, 2_000), read("/app/foo", 2_001, 900), open(2_001));

        try (Watcher watcher = client.keys()
                .namespace("/app")
                .watcher("/foo", WatchOptions.after(7).withOnGap(OnGap.RESYNC))) {
            WatchEvent.Gap gap = (WatchEvent.Gap) watcher.next();
            assertThat(gap.snapshot().orElseThrow().key()).isEqualTo("/foo");
        }
    }

    private static String key(WatchEvent event) {
        return ((WatchEvent.Change) event).node().key();
    }

    private Watcher after(long index) {
        return client.keys().watcher("/foo", WatchOptions.after(index));
    }

    private List<String> targets() {
        return transport.sent().stream()
                .map(request -> request.uri().getPath() + "?" + request.uri().getQuery())
                .toList();
    }
}
