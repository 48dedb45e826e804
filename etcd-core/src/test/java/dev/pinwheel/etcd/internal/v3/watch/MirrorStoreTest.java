package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a mirror's local copy of the keys, and its change listeners. */
class MirrorStoreTest {
    private final MirrorStore store = new MirrorStore(new SystemRuntime(), _ -> {});
    private final List<String> seen = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final Deque<Runnable> callbacks = new ArrayDeque<>();
    private boolean isInternalError;

    @BeforeEach
    void begin() {
        store.event(new WatchEvent.Snapshot(List.of(KeyValue.of("b", "1")), false, position(5)));
    }

    private static WatchPosition position(long revision) {
        return new WatchPosition(ApiVersion.V3, "cafe", revision);
    }

    private void put(String key, long revision, boolean isLast) {
        KeyValue entry = new KeyValue(Bytes.utf8(key), Bytes.utf8("" + revision), 1, revision, 1, 0);
        store.event(new WatchEvent.Put(entry, Optional.empty(), position(isLast ? revision : revision - 1)));
    }

    private static String text(List<KeyValue> entries) {
        StringBuilder text = new StringBuilder();
        entries.forEach(entry -> text.append(entry.key()).append(entry.value()));
        return text.toString();
    }

    private String shown() {
        return text(store.state().entries());
    }

    @Test // V5
    void transaction_appearsAsAWhole() {
        put("a", 6, false);
        assertThat(shown()).isEqualTo("b1");
        store.event(new WatchEvent.Delete(Bytes.utf8("b"), 6, Optional.empty(), position(6)));
        assertThat(shown()).isEqualTo("a6");
    }

    @Test // V5: Measure allocations rather than time, so that the result does not depend on machine load.
    @Tag("slow")
    void manyDeletionsAtOnce_costLittleForEachKey() {
        int keys = 200_000;
        List<KeyValue> entries = IntStream.range(keys, 2 * keys)
                .mapToObj(i -> KeyValue.of("" + i, ""))
                .toList();
        store.event(new WatchEvent.Snapshot(entries, true, position(6)));
        entries.forEach(
                entry -> store.event(new WatchEvent.Delete(entry.keyBytes(), 7, Optional.empty(), position(6))));
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();

        put("a", 7, true);

        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / keys).isLessThan(1_500);
        assertThat(shown()).isEqualTo("a7");
    }

    @Test
    void snapshotAfterAGap_replacesEverything() {
        put("a", 6, false);
        store.event(new WatchEvent.Snapshot(List.of(KeyValue.of("c", "9")), true, position(9)));
        put("d", 10, true);
        assertThat(shown()).isEqualTo("c9d10");
    }

    @Test
    void endedWatch_isTheReasonThatReadsThrow() {
        store.ended(() -> new IllegalStateException("revoked"));
        assertThatThrownBy(store::state).hasMessage("revoked");
    }

    private void listen() {
        listeners(callbacks::add).add(this::see);
    }

    private ChangeListeners listeners(Executor executor) {
        ClientListener reports = new ClientListener() {
            @Override
            public void callbackFailed(Throwable failure) {
                failures.add(failure);
            }
        };
        return new ChangeListeners(
                store,
                executor,
                new Timer(runtime()),
                new ClientEvents(List.of(reports), Runnable::run, List::of, new SystemRuntime()));
    }

    private void see(List<KeyValue> entries) {
        seen.add(text(entries));
        if (isInternalError) {
            throw new IllegalStateException("broken");
        }
    }

    @Test
    void slowListener_skipsToTheLatestEntries() {
        listen();
        put("a", 6, true);
        put("a", 7, true);
        put("a", 8, true);
        assertThat(callbacks).hasSize(1);
        callbacks.remove().run();
        assertThat(seen).containsExactly("b1", "a8b1");
        put("a", 9, true);
        callbacks.remove().run();
        assertThat(seen).last().isEqualTo("a9b1");
    }

    @Test // E13
    void brokenListener_isRefusedAtOnceAndReportedLater() {
        isInternalError = true;
        assertThatThrownBy(this::listen).hasMessage("broken");
        put("a", 6, true);
        assertThat(callbacks).isEmpty();

        isInternalError = false;
        listen();
        isInternalError = true;
        put("a", 7, true);
        callbacks.remove().run();
        assertThat(failures).extracting(Throwable::getMessage).containsExactly("broken");
    }

    @Test // E13
    void listeners_areCalledInTheirOrder_onAnyExecutor() {
        ChangeListeners listeners = listeners(callbacks::add);
        listeners.add(entries -> seen.add("1 " + text(entries)));
        listeners.add(entries -> seen.add("2 " + text(entries)));
        seen.clear();
        put("a", 6, true);
        while (!callbacks.isEmpty()) {
            callbacks.removeLast().run(); // An executor with several threads can run its tasks in any order.
        }
        assertThat(seen).containsExactly("1 a6b1", "2 a6b1");
    }

    @Test // E13
    void changeDuringTheFirstCall_reachesTheListenerLater() {
        listeners(callbacks::add).add(entries -> {
            if (seen.isEmpty()) {
                put("a", 6, true);
            }
            seen.add(text(entries));
        });
        assertThat(seen).containsExactly("b1");
        callbacks.remove().run();
        assertThat(seen).containsExactly("b1", "a6b1");
    }
}
