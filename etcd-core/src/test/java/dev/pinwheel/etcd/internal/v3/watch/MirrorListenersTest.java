package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.client.VirtualTime.start;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.progress;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what an application can learn about the progress of a mirror's listeners (V5.12, V5.13). */
class MirrorListenersTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.builder().deadline(ofSeconds(4)).build();
    private final Mirror mirror = client.kv().mirror(KeyRange.key("a"));
    private ScriptedStream server;

    enum Kind {
        ON_CHANGE,
        ON_KEY_CHANGES
    }

    @BeforeEach
    void createWatch() throws InterruptedException {
        server = requested(etcd).send(created(FIRST, 1));
        settle();
    }

    @AfterEach
    void close() {
        mirror.close();
        client.close();
        pass(ofSeconds(10)); // Lets slow listeners return.
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_slowListener_returnsWhenItsCallEnds(Kind kind) {
        afterChanges(kind, () -> pass(ofSeconds(1)));
        change(2);

        assertTakes(0, () -> mirror.await(at(2)));
        assertTakes(1000, () -> mirror.awaitListeners(at(2)));
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_quietRange_needsNoCall(Kind kind) {
        afterChanges(kind, () -> pass(ofSeconds(1)));
        server.send(progress(FIRST, 7));
        settle();

        assertTakes(0, () -> mirror.awaitListeners(at(7)));
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_laterChanges_areNotAwaited(Kind kind) {
        afterChanges(kind, () -> pass(ofSeconds(1)));
        change(2);
        change(5);

        assertTakes(1000, () -> mirror.awaitListeners(at(4)));
        assertTakes(1000, () -> mirror.awaitListeners(at(5)));
    }

    @Test
    void awaitListeners_lateMirrorAndSeveralListeners_shareOneDeadline() {
        afterChanges(Kind.ON_KEY_CHANGES, () -> pass(ofSeconds(1)));
        afterChanges(Kind.ON_CHANGE, () -> pass(ofSeconds(1)));
        afterChanges(Kind.ON_CHANGE, () -> pass(ofSeconds(2)));
        start(() -> {
            pass(ofSeconds(2));
            server.send(put(FIRST, 2));
        });

        assertTakes(
                4000,
                () -> assertThatThrownBy(() -> mirror.awaitListeners(at(2)))
                        .isInstanceOf(DeadlineExceededException.class)
                        .hasMessageContaining("listeners"));
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_firstCallOnAnotherThread_isAwaited(Kind kind) {
        start(() -> listen(kind, () -> pass(ofSeconds(1))));
        settle();

        assertTakes(1000, () -> mirror.awaitListeners(at(1)));
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_listenersThatThrow_areNotAwaited(Kind kind) {
        Runnable broken = () -> {
            throw new ArithmeticException();
        };
        assertThatThrownBy(() -> listen(kind, broken)).isInstanceOf(ArithmeticException.class);
        afterChanges(kind, broken);
        change(2);

        assertTakes(0, () -> mirror.awaitListeners(at(2)));
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_fromAListener_throws(Kind kind) {
        List<Throwable> thrown = new CopyOnWriteArrayList<>();
        listen(kind, () -> thrown.add(catchThrowable(() -> mirror.awaitListeners(at(1)))));
        change(2);

        assertThat(thrown).hasSize(2).hasOnlyElementsOfType(IllegalStateException.class);
    }

    @Test
    void awaitListeners_blockedListenerIsRemoved_returns() {
        CompletableFuture<Void> listening =
                mirror.onKeyChanges(changes -> pass(ofSeconds(changes.isInitial() ? 0 : 9)));
        CompletableFuture<WatchPosition> waiting = awaitChange();

        listening.cancel(true);
        settle();

        assertThat(waiting).isCompleted();
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_mirrorClosesWhileListenerBlocks_throwsAtOnce(Kind kind) {
        afterChanges(kind, () -> pass(ofSeconds(9)));
        CompletableFuture<WatchPosition> waiting = awaitChange();

        mirror.close();
        settle();

        assertThatThrownBy(() -> waiting.getNow(at(0))).hasCauseInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @EnumSource
    void awaitListeners_clientClosesWhileListenerBlocks_throws(Kind kind) {
        afterChanges(kind, () -> pass(ofSeconds(9)));
        CompletableFuture<WatchPosition> waiting = awaitChange();

        client.close();
        settle();

        assertThatThrownBy(() -> waiting.getNow(at(0))).hasCauseInstanceOf(CallCancelledException.class);
    }

    @ParameterizedTest
    @EnumSource
    void oldestWatch_blockedListener_growsUntilItReturns(Kind kind) {
        afterChanges(kind, () -> pass(ofSeconds(3)));
        pass(ofSeconds(1));
        assertThat(client.clientStats().oldestWatch()).isZero();

        change(2);
        pass(ofMillis(2500));
        assertThat(client.clientStats().oldestWatch().toSeconds()).isEqualTo(2);

        mirror.awaitListeners(at(2));
        assertThat(client.clientStats().oldestWatch()).isZero();
    }

    @Test
    void oldestWatch_listenerWithBacklog_isTheAgeOfItsOldestChange() {
        afterChanges(Kind.ON_KEY_CHANGES, () -> pass(ofSeconds(1)));
        for (int revision = 2; revision < 7; revision++) {
            change(revision);
        }

        pass(ofMillis(3500));

        assertThat(client.clientStats().oldestWatch().toSeconds()).isEqualTo(3);
    }

    @Test
    void oldestWatch_slowListenerThatSkipsAhead_countsFromTheFirstSkippedChange() {
        afterChanges(Kind.ON_CHANGE, () -> pass(ofSeconds(3)));
        for (int revision = 2; revision < 5; revision++) {
            change(revision);
            pass(ofMillis(1100));
        }

        assertThat(client.clientStats().oldestWatch().toSeconds()).isEqualTo(2);
    }

    private CompletableFuture<WatchPosition> awaitChange() {
        change(2);
        CompletableFuture<WatchPosition> waiting = inBackground(() -> {
            mirror.awaitListeners(at(2));
            return at(2);
        });
        assertThat(waiting).isNotDone();
        return waiting;
    }

    private void change(long revision) {
        server.send(put(FIRST, revision));
        settle();
    }

    /** Adds a listener that runs {@code action} in every call but the first. */
    private void afterChanges(Kind kind, Runnable action) {
        Thread test = Thread.currentThread();
        listen(kind, () -> {
            if (!Thread.currentThread().equals(test)) {
                action.run();
            }
        });
    }

    private void listen(Kind kind, Runnable action) {
        if (kind == Kind.ON_CHANGE) {
            mirror.onChange(_ -> action.run());
        } else {
            var _ = mirror.onKeyChanges(_ -> action.run());
        }
    }

    private static WatchPosition at(long revision) {
        return new WatchPosition(ApiVersion.V3, "", revision);
    }
}
