package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.collectGarbage;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.SingleThreadExecutor;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a mirror keeps running, and how it reacts when its watch stalls or fails. */
class MirrorLifecycleTest {
    private static final KeyRange RANGE = KeyRange.key("a");

    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.builder().listener(new Reports()).build();

    @AfterEach
    void close() {
        client.close();
    }

    @ParameterizedTest // V5
    @ValueSource(booleans = {true, false})
    void unreachableMirrorWithAListener_goesOn(boolean wantsKeys) throws InterruptedException {
        AtomicInteger calls = new AtomicInteger();
        listen(wantsKeys, calls);
        ScriptedStream server = requested(etcd).send(created(FIRST, 1));
        settle();
        collectGarbage();
        pass(Duration.ofSeconds(4));

        server.send(put(FIRST, 2));
        settle();
        assertThat(calls).hasValue(2);
        assertThat(reports).isEmpty();
    }

    private void listen(boolean wantsKeys, AtomicInteger calls) {
        if (wantsKeys) {
            var _ = client.kv().mirror(RANGE).onKeyChanges(_ -> calls.incrementAndGet());
        } else {
            client.kv().mirror(RANGE).onChange(_ -> calls.incrementAndGet());
        }
    }

    @Test // V5
    void lostRight_isReportedToTheClientsListeners() throws InterruptedException {
        Mirror mirror = client.kv().mirror(RANGE);
        requested(etcd)
                .send(FakeWatches.refused("rpc error: code = PermissionDenied desc = etcdserver: permission denied"));
        settle();
        mirror.close();
        assertThat(reports).containsExactly("\"a\" ended: PERMISSION_DENIED");
    }

    @Test // V5.7
    void electionObservation_losesPermission_reportsNoMirror() throws InterruptedException {
        var observation = client.elections().observe("e", _ -> {});
        requested(etcd)
                .send(FakeWatches.refused("rpc error: code = PermissionDenied desc = etcdserver: permission denied"));
        settle();
        observation.close();

        assertThat(reports).isEmpty();
    }

    @Test // E13
    void slowListeners_yieldTheirThreadBetweenCalls() throws InterruptedException {
        List<String> ran = new ArrayList<>();
        try (SingleThreadExecutor single = new SingleThreadExecutor(runtime(), "mine");
                EtcdClient confined = etcd.builder().callbackExecutor(single).build();
                Mirror mirror = confined.kv().mirror(RANGE)) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 1));
            for (String name : List.of("a", "b")) {
                mirror.onChange(_ -> {
                    ran.add(name);
                    single.execute(() -> ran.add("other"));
                    pass(Duration.ofMillis(100));
                });
            }
            ran.clear();

            server.send(put(FIRST, 2));
            pass(Duration.ofMillis(50));
            server.send(put(FIRST, 3));
            pass(Duration.ofSeconds(1));
        }
        assertThat(ran).containsExactly("a", "other", "b", "other", "a", "other", "b", "other");
    }

    @Test // V5
    void closedMirrorOrClient_isNotReported() {
        client.kv().mirror(RANGE).close();
        try (Mirror open = client.kv().mirror(RANGE)) {
            assertThat(open.entries()).isEmpty();
            client.close();
            settle();
        }
        assertThat(reports).isEmpty();
    }

    // The waits below include some slack, because the mirror's periodic read takes up to 5 s to notice a change.
    @Test // V5.5
    void silentWatch_isReplacedWithGrowingPauses() {
        try (Mirror mirror = client.kv().mirror(RANGE)) {
            for (int seconds : List.of(30, 60, 120)) {
                reports.clear();
                client.kv().put("a", "" + seconds);
                pass(Duration.ofSeconds(seconds));
                assertThat(reports).isEmpty();

                pass(Duration.ofSeconds(7));
                assertThat(reports).containsExactly("\"a\" has a gap");
                assertThat(mirror.get("a").map(KeyValue::value)).contains("" + seconds);
            }
        }
    }

    @Test // V5.5
    void mirrorThatAdvances_isNotLoadedAgain() throws InterruptedException {
        try (Mirror mirror = client.kv().mirror(RANGE)) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 1));
            for (int i = 0; i < 10; i++) {
                client.kv().put("a", "");
            }
            for (int second = 1; second <= 100; second++) {
                server.send(second % 25 == 0 ? put(FIRST, 1 + second / 25) : FakeWatches.progress(FIRST, 1));
                pass(Duration.ofSeconds(1));
            }
            assertThat(mirror.get("a").map(KeyValue::modRevision)).contains(5L);
            assertThat(reports).isEmpty();
        }
    }

    @Test // V5.5
    void outage_doesNotCountAsSilenceOfTheWatch() {
        try (Mirror mirror = client.kv().mirror(RANGE)) {
            client.kv().put("a", "");
            pass(Duration.ofSeconds(10));
            etcd.transport().onAny(_ -> ScriptedTransport.reset());
            pass(Duration.ofSeconds(60));
            etcd.transport().onAny(etcd::answer);
            pass(Duration.ofSeconds(10));
            assertThat(mirror.entries()).isEmpty();
            assertThat(reports).isEmpty();
        }
    }

    private final class Reports implements ClientListener {
        @Override
        public void notClosed(String what, Throwable openedHere) {
            reports.add(what + " was not closed");
        }

        @Override
        public void watchGap(String range, GapReason reason) {
            reports.add(range + " has a gap");
        }

        @Override
        public void mirrorEnded(String range, RuntimeException reason) {
            reports.add(range + " ended: " + ((RefusedException) reason).reason());
        }
    }
}
