package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests watches behind a simulated {@code etcd grpc-proxy}. The client must never ask the proxy to watch from a
 * compacted revision.
 */
class WatchBehindProxyTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.client();

    @AfterEach
    void close() {
        client.close();
    }

    private void compact() {
        etcd.then(read -> ScriptedTransport.grpcError(2, "etcdserver: mvcc: required revision has been compacted"));
    }

    private ScriptedStream answerPing() throws InterruptedException {
        ScriptedStream proxy = etcd.transport().stream();
        proxy.received(); // Skip the initial progress request.
        assertThat(FakeWatches.isPing(proxy.received())).isTrue();
        return proxy.send(FakeWatches.refusedWithoutHeader());
    }

    @Test // V1.3
    void firstWatchAtACompactedPosition_isNotSent() throws InterruptedException {
        compact();
        try (Watcher watcher = client.kv().watch(KeyRange.all(), WatchOptions.after(4))) {
            ScriptedStream proxy = answerPing();
            assertThatThrownBy(() -> watcher.next(SOON)).isInstanceOf(WatchGapException.class);
            assertThat(proxy.hasMore()).isFalse();
        }
    }

    @Test // V1.3
    void compactionDuringAnOutage_isFoundByARead() throws InterruptedException {
        try (Watcher watcher = client.kv().watch(KeyRange.all())) {
            ScriptedStream proxy = requested(etcd).send(created(0, 1), put(0, 2));
            assertThat(watcher.next(SOON)).isPresent();
            compact();
            proxy.lose();
            assertThatThrownBy(() -> watcher.next(SOON)).isInstanceOf(WatchGapException.class);
        }
    }

    /**
     * The proxy has merged this watch with another client's compacted watch. The client must report a gap, because a
     * resumed watch would be merged again and never receive events.
     */
    @Test // V4.3
    void compactionOfAMergedWatch_isAGap() throws InterruptedException {
        try (Watcher watcher = client.kv().watch(KeyRange.all())) {
            requested(etcd).send(created(0, 1), put(0, 2), put(0, 3), FakeWatches.compacted(0, 2));
            assertThat(watcher.next(SOON)).isPresent();
            assertThat(watcher.next(SOON)).isPresent();
            assertThatThrownBy(() -> watcher.next(SOON)).isInstanceOf(WatchGapException.class);
        }
    }

    @Test // V1.3
    void compactedWatch_doesNotHoldUpTheNext() throws InterruptedException {
        compact();
        try (Watcher old = client.kv().watch(KeyRange.all(), WatchOptions.after(4));
                Watcher recent = client.kv().watch(KeyRange.all(), WatchOptions.after(8))) {
            ScriptedStream proxy = answerPing();
            assertThat(next(proxy)).isEqualTo(new Request(Request.Kind.CREATE, 9));
            proxy.send(created(0, 9), put(0, 9));
            assertThat(recent.next(SOON)).isPresent();
            assertThatThrownBy(() -> old.next(SOON)).isInstanceOf(WatchGapException.class);
        }
    }

    @Test // V1.3
    void watchesThroughTheProxy_causeOneWarning() throws InterruptedException {
        List<String> lines = new CopyOnWriteArrayList<>();
        Handler log = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                lines.add(line.getLevel() + " " + line.getMessage());
            }
        };
        Logger logger = Logger.getLogger("dev.pinwheel.etcd");
        logger.addHandler(log);
        try (EtcdClient single = etcd.builder().endpoints("http://proxy:1").build();
                Watcher watcher = single.kv().watch(KeyRange.all())) {
            requested(etcd).send(created(0, 1)).lose();
            requested(etcd).send(created(0, 1), put(0, 2));
            assertThat(watcher.next(SOON)).isPresent();
            assertThat(lines)
                    .filteredOn(line -> line.matches("WARNING http://proxy:1 .*grpc-proxy.*"))
                    .hasSize(1);
        } finally {
            logger.removeHandler(log);
        }
    }
}
