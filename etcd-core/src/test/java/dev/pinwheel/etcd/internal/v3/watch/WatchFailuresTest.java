package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.compacted;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedWatches;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests undeclared checked exceptions, as thrown by Kotlin code, in watch callbacks and in the watch's internals. */
class WatchFailuresTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final IOException thrown = new IOException("a test");
    private final List<Throwable> reported = new CopyOnWriteArrayList<>();
    private volatile boolean isRandomBroken;

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.builder()
            .random(breakableRandom())
            .listener(new ClientListener() {
                @Override
                public void callbackFailed(Throwable failure) {
                    reported.add(failure);
                }
            })
            .build();

    @AfterEach
    void close() {
        client.close();
    }

    /** The backoff code calls this generator, which gives tests a way to throw an exception inside the client. */
    private RandomGenerator breakableRandom() {
        return () -> {
            if (isRandomBroken) {
                raise();
            }
            return 0;
        };
    }

    @SuppressWarnings("unchecked")
    private <T extends Throwable> void raise() throws T {
        throw (T) thrown;
    }

    @Test // E13
    void consumerThatThrows_isReportedAndGoesOn() throws InterruptedException {
        var _ = client.async().kv().watch(KeyRange.all(), WatchOptions.after(1), _ -> raise());
        requested(etcd).send(created(FIRST, 1), put(FIRST, 2), put(FIRST, 3));
        await().untilAsserted(() -> assertThat(reported).containsExactly(thrown, thrown));
    }

    @Test // E13
    void listenerThatThrows_isReportedAndGoesOn() throws InterruptedException {
        try (Mirror mirror = client.kv().mirror(KeyRange.all())) {
            assertThatThrownBy(() -> mirror.onChange(_ -> raise())).isSameAs(thrown);
            mirror.onChange(entries -> entries.forEach(_ -> raise()));
            ScriptedStream server = requested(etcd).send(created(FIRST, 1), put(FIRST, 2));
            await().untilAsserted(() -> assertThat(reported).containsExactly(thrown));
            server.send(put(FIRST, 3));
            await().untilAsserted(() -> assertThat(reported).containsExactly(thrown, thrown));
        }
    }

    @Test
    void stepOfTheWatchThatThrows_endsItWithTheCause() throws InterruptedException {
        try (Watcher watcher =
                client.kv().watch(KeyRange.all(), WatchOptions.after(1).snapshotAfterGap())) {
            ScriptedStream server = requested(etcd).send(created(FIRST, 9), compacted(FIRST, 5));
            watcher.next();
            ScriptedWatches.next(server); // Skip the cancel request.
            ScriptedWatches.next(server); // Skip the new create request.
            isRandomBroken = true;
            server.send(created(FIRST + 1, 9), compacted(FIRST + 1, 5));
            assertThatThrownBy(() -> watcher.next(SOON)).hasCause(thrown);
        }
    }

    @Test
    void stepOfTheStreamThatThrows_endsItsWatchWithTheCause() throws InterruptedException {
        try (Watcher watcher = client.kv().watch(KeyRange.all(), WatchOptions.after(1))) {
            requested(etcd).lose();
            requested(etcd).lose();
            ScriptedStream last = requested(etcd);
            isRandomBroken = true;
            last.lose();
            assertThatThrownBy(() -> watcher.next(SOON)).hasCause(thrown);
        }
    }
}
