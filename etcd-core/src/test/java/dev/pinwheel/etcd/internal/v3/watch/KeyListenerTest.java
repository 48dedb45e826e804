package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.KeyChange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the per-key changes that a mirror reports to listeners (V5.3). Each test runs queued callbacks explicitly. */
class KeyListenerTest {
    private final MirrorStore store = new MirrorStore(new SystemRuntime(), _ -> {});
    private final Queue<Runnable> callbacks = new ArrayDeque<>();
    private final List<Mirror.Changes> heard = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private long revision = 1;

    @BeforeEach
    void begin() {
        snapshot(KeyValue.of("b", "1"));
    }

    private WatchPosition position() {
        return new WatchPosition(ApiVersion.V3, "cafe", revision);
    }

    private void snapshot(KeyValue... entries) {
        revision++;
        store.event(new WatchEvent.Snapshot(List.of(entries), true, position()));
    }

    private void put(String key, String value) {
        revision++;
        long created = store.state()
                .entries()
                .find(Bytes.utf8(key))
                .map(KeyValue::createRevision)
                .orElse(revision);
        KeyValue entry = new KeyValue(Bytes.utf8(key), Bytes.utf8(value), created, revision, 1, 0);
        store.event(new WatchEvent.Put(entry, Optional.empty(), position()));
    }

    private void delete(String key) {
        revision++;
        store.event(new WatchEvent.Delete(Bytes.utf8(key), revision, Optional.empty(), position()));
    }

    private CompletableFuture<Void> listen(Consumer<Mirror.Changes> listener) {
        ClientListener reports = new ClientListener() {
            @Override
            public void callbackFailed(Throwable failure) {
                failures.add(failure);
            }
        };
        ClientEvents events = new ClientEvents(List.of(reports), Runnable::run, List::of, new SystemRuntime());
        return new KeyListener(store, listener, callbacks::add, new Timer(new SystemRuntime()), events).start();
    }

    private void runCallbacks() {
        while (!callbacks.isEmpty()) {
            callbacks.remove().run();
        }
    }

    private List<String> calls() {
        runCallbacks();
        return heard.stream()
                .map(call -> call.keys().stream().map(KeyListenerTest::text).collect(Collectors.joining(" ")))
                .toList();
    }

    private static String text(KeyChange change) {
        String sign = switch (change) {
            case KeyChange.Updated updated -> updated.previous().value() + ">";
            case KeyChange.Added _ -> "+";
            case KeyChange.Removed _ -> "-";
        };
        return sign + change.key() + change.entry().value();
    }

    @Test
    void listenerThatIsALittleBehind_getsEachRevision() {
        var _ = listen(heard::add);
        put("a", "2");
        put("a", "3");
        delete("a");

        assertThat(calls()).containsExactly("+b1", "+a2", "2>a3", "-a3");
        assertThat(heard).extracting(Mirror.Changes::isInitial).containsExactly(true, false, false, false);
        assertThat(heard).extracting(call -> call.position().revision()).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void emptyRange_stillHasAFirstCall() {
        delete("b");
        var _ = listen(heard::add);

        assertThat(heard).containsExactly(new Mirror.Changes(List.of(), true, position()));
    }

    @Test
    void gap_isTheDifferenceWithRemovalsFirst() {
        put("c", "2");
        put("d", "3");
        put("e", "4");
        List<KeyValue> before = store.state().entries();
        var _ = listen(heard::add);
        KeyValue updated = new KeyValue(Bytes.utf8("b"), Bytes.utf8("7"), 1, 7, 2, 0);
        KeyValue createdAgain = new KeyValue(Bytes.utf8("c"), Bytes.utf8("2"), 8, 8, 1, 0);
        KeyValue[] after = {KeyValue.of("a", "9"), updated, createdAgain, before.get(2)};
        snapshot(after);
        snapshot(after);

        assertThat(calls()).containsExactly("+b1 +c2 +d3 +e4", "-c2 -e4 +a9 1>b7 +c2");
    }

    @Test
    @Tag("slow")
    void stalledListener_keepsLittleAndGetsTheDifference() {
        var _ = listen(heard::add);
        String large = "x".repeat(100_000);
        for (int i = 0; i < 1000; i++) {
            put("a", large);
        }
        delete("b");
        runCallbacks();

        assertThat(heard).hasSizeBetween(20, 25); // Each buffered update takes 200 kB (old and new value).
        assertThat(heard.get(heard.size() - 1).position()).isEqualTo(position());
        assertThat(applied()).containsExactlyInAnyOrderElementsOf(store.state().entries());
        put("c", "1");
        put("c", "2");
        assertThat(calls()).endsWith("+c1", "1>c2");
    }

    @Test
    @Tag(Sampled.TAG)
    void anyChangesAndStalls_leadToTheEntriesOfTheCopy() {
        Random random = new Random(1);
        var _ = listen(heard::add);
        for (int round = 0; round < Sampled.count(20); round++) {
            for (int i = random.nextInt(3000); i > 0; i--) {
                String key = "key" + random.nextInt(2000);
                if (random.nextInt(3) == 0) {
                    delete(key);
                } else {
                    put(key, "x".repeat(random.nextInt(4000)));
                }
            }
            runCallbacks();
            assertThat(applied().equals(store.state().entries())).isTrue();
        }
        assertThat(heard).anyMatch(call -> call.keys().size() > 100);
    }

    /** Replays all reported changes and returns the resulting entries. Also checks each change's previous value. */
    private List<KeyValue> applied() {
        Map<String, KeyValue> entries = new HashMap<>();
        heard.stream().flatMap(call -> call.keys().stream()).forEach(change -> {
            KeyValue old = change instanceof KeyChange.Removed
                    ? entries.remove(change.key())
                    : entries.put(change.key(), change.entry());
            KeyValue expected = switch (change) {
                case KeyChange.Updated updated -> updated.previous();
                case KeyChange.Removed removed -> removed.entry();
                case KeyChange.Added _ -> null;
            };
            assertThat(old).isSameAs(expected);
        });
        return entries.keySet().stream().sorted().map(entries::get).toList();
    }

    @Test
    void changesDuringTheFirstCall_comeAfterIt() {
        var _ = listen(changes -> {
            if (changes.isInitial()) {
                put("a", "2");
                runCallbacks();
            }
            heard.add(changes);
        });

        assertThat(calls()).containsExactly("+b1", "+a2");
    }

    @Test // E13
    void brokenListener_isRefusedAtOnceAndReportedLater() {
        Consumer<Mirror.Changes> broken = _ -> {
            throw new IllegalStateException("broken");
        };
        assertThatThrownBy(() -> listen(broken).join()).hasMessage("broken");
        var _ = listen(
                changes -> (changes.isInitial() ? (Consumer<Mirror.Changes>) heard::add : broken).accept(changes));
        put("a", "2");
        put("a", "3");
        runCallbacks();

        assertThat(failures).extracting(Throwable::getMessage).containsExactly("broken", "broken");
    }

    @Test
    void cancellationOfDerivedFuture_removesOnlyItsListener() {
        List<Mirror.Changes> removed = new ArrayList<>();
        CompletableFuture<Void> end = listen(removed::add);
        var _ = listen(heard::add);
        put("a", "2");
        end.thenRun(() -> {}).cancel(true);
        put("a", "3");

        assertThat(calls()).containsExactly("+b1", "+a2", "2>a3");
        assertThat(removed).hasSize(1);
        assertThat(end).isCancelled();
    }

    @Test
    void closedMirror_completesTheFutureAndCallsNoMore() {
        CompletableFuture<Void> end = listen(heard::add);
        put("a", "2");
        store.close();

        assertThat(calls()).containsExactly("+b1");
        assertThat(end).isCompleted();
        assertThatThrownBy(() -> listen(heard::add).join()).hasMessageContaining("the mirror is closed");
    }

    @Test
    void endedWatch_failsTheFuture() {
        CompletableFuture<Void> end = listen(heard::add);
        store.ended(() -> new IllegalStateException("revoked"));
        runCallbacks();

        assertThatThrownBy(() -> end.getNow(null)).hasRootCauseMessage("revoked");
    }

    @Test // V5.12
    void whenHandled_afterRestore_waitsForTheReload() {
        var _ = listen(heard::add);
        revision = 100;
        put("a", "1");
        runCallbacks();
        revision = 10;
        snapshot(KeyValue.of("b", "2"));

        CompletableFuture<Void> handled = store.progress().whenHandled(store.version(), 5);

        assertThat(handled).isNotDone();
        runCallbacks();
        assertThat(handled).isCompleted();
    }

    @Test // V5.12
    void whenHandled_afterRestore_completesInTheOrderOfTheChanges() {
        var _ = listen(heard::add);
        revision = 100;
        put("a", "1");
        CompletableFuture<Integer> beforeRestore =
                store.progress().whenHandled(store.version(), revision).thenApply(_ -> heard.size());
        revision = 10;
        snapshot(KeyValue.of("b", "2"));
        CompletableFuture<Integer> withOldPosition =
                store.progress().whenHandled(store.version(), 101).thenApply(_ -> heard.size());
        put("a", "2");
        CompletableFuture<Integer> afterRestore =
                store.progress().whenHandled(store.version(), revision).thenApply(_ -> heard.size());

        runCallbacks();

        assertThat(beforeRestore).isCompletedWithValue(2);
        assertThat(withOldPosition).isCompletedWithValue(3);
        assertThat(afterRestore).isCompletedWithValue(4);
    }

    @Test // V5.12
    void whenHandled_withAWaiterForEachChange_costsLinearWork() {
        int count = 500;
        AtomicInteger checks = new AtomicInteger();
        store.progress().add(() -> {
            checks.incrementAndGet();
            return store.version();
        });
        var _ = listen(heard::add);
        List<CompletableFuture<Integer>> waiters = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            put("a", "v" + i);
            waiters.add(store.progress().whenHandled(store.version(), revision).thenApply(_ -> heard.size()));
        }

        runCallbacks();

        for (int i = 0; i < count; i++) {
            assertThat(waiters.get(i)).as("after the call for its change").isCompletedWithValue(i + 2);
        }
        assertThat(checks).hasValueBetween(count, 10 * count);
    }

    @Test // V5.12
    void whenHandled_afterGapWithoutDifference_needsNoCall() {
        var _ = listen(heard::add);
        snapshot(KeyValue.of("b", "1"));

        assertThat(store.progress().whenHandled(store.version(), revision)).isCompleted();
    }

    @Test // V5.12
    void whenHandled_withFullQueue_waitsForThePostponedChanges() {
        var _ = listen(heard::add);
        put("a", "x".repeat(5 << 20));
        put("c", "1");

        CompletableFuture<Integer> calls =
                store.progress().whenHandled(store.version(), revision).thenApply(_ -> heard.size());
        runCallbacks();

        assertThat(calls).isCompletedWithValue(3);
    }
}
