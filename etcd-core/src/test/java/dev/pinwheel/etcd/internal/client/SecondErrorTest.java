package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imitates a full heap in virtual time: scheduling a task throws, even in the handler of the first such error. */
class SecondErrorTest {
    private static final Duration SOON = Duration.ofSeconds(1);

    private final Error full = new OutOfMemoryError("of the test");
    private volatile boolean isFull;

    @Test // V1
    void streamCheck_thatCannotRescheduleItself_doesNotLeaveTheWatchSilent() throws InterruptedException {
        ScriptedEtcd etcd = new ScriptedEtcd();
        try (EtcdClient client = clientOf(etcd);
                Watcher watcher = client.kv().watch(KeyRange.all(), WatchOptions.after(4))) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 4), put(FIRST, 5));
            assertThat(watcher.next(SOON)).isPresent();

            isFull = true;
            pass(Duration.ofSeconds(6));
            isFull = false;

            assertThatThrownBy(() -> watcher.next(SOON))
                    .isInstanceOf(CallCancelledException.class)
                    .hasCause(full);
            assertThat(server.awaitCancelled()).isTrue();
        }
    }

    @Test // V1
    void response_whoseFailureCannotBeReportedYet_endsTheWatchLater() throws InterruptedException {
        ScriptedEtcd etcd = new ScriptedEtcd();
        try (EtcdClient client = clientOf(etcd);
                Watcher watcher = client.kv().watch(KeyRange.all(), WatchOptions.after(4))) {
            ScriptedStream server = requested(etcd);

            isFull = true;
            server.send(created(FIRST, 4), put(FIRST, 5));
            pass(SOON);
            isFull = false;

            assertThatThrownBy(() -> watcher.next(SOON))
                    .isInstanceOf(CallCancelledException.class)
                    .hasCause(full);
        }
    }

    @Test // V1
    void v2Poll_whoseTimeoutIsLost_isSentAgain() throws InterruptedException {
        ScriptedTransport transport = new ScriptedTransport().onAny(_ -> ScriptedTransport.silence());
        try (EtcdV2Client client = new V2ClientBuilder(failingRuntime())
                        .transport(transport)
                        .endpoints("http://a:1")
                        .livenessProbeAfter(Duration.ZERO)
                        .quorumProbeInterval(Duration.ZERO)
                        .build();
                var watcher = client.keys().watcher("/foo", dev.pinwheel.etcd.v2.keys.WatchOptions.after(4))) {
            assertThat(watcher.next(Duration.ofMillis(100))).isEmpty();

            isFull = true;
            pass(Duration.ofSeconds(5));
            isFull = false;
            pass(Duration.ofSeconds(50));
            assertThat(transport.count("a", "/v2/keys/foo")).isOne();
            pass(Duration.ofSeconds(10));

            assertThat(transport.count("a", "/v2/keys/foo")).isGreaterThan(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mailbox_whoseExecutorRanOutOfMemory_runsEachTaskOnce(boolean wasQueued) {
        List<Runnable> queued = new ArrayList<>();
        List<Object> seen = new ArrayList<>();
        Mailbox mailbox = Mailbox.sharing(
                task -> {
                    if (wasQueued || !isFull) {
                        queued.add(task);
                    }
                    if (isFull) {
                        throw full;
                    }
                },
                runtime(),
                seen::add);

        isFull = true;
        assertThatThrownBy(() -> mailbox.execute(() -> seen.add(1))).isSameAs(full);
        isFull = false;
        mailbox.execute(() -> seen.add(2));
        queued.forEach(Runnable::run);

        assertThat(seen).containsExactly(1, 2);
    }

    private ClientRuntime failingRuntime() {
        ClientRuntime real = runtime();
        return (ClientRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClientRuntime.class}, (_, method, arguments) -> {
                    if (isFull && isScheduling()) {
                        throw full;
                    }
                    return method.invoke(real, arguments);
                });
    }

    private EtcdClient clientOf(ScriptedEtcd etcd) {
        return CoreClientProvider.newV3Builder(failingRuntime())
                .transport(etcd.transport())
                .endpoints("http://a:1")
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO)
                .build();
    }

    private static boolean isScheduling() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(Timer.class.getName())
                        && frame.getMethodName().equals("after")));
    }
}
