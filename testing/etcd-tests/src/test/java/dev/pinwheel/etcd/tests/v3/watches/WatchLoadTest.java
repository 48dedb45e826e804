package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Load-tests large mirrors and many watches on real etcd. Also prints its measurements. */
@Tag("full")
@Tag("real-etcd")
class WatchLoadTest {
    private static final int ENTRIES = Integer.getInteger("pinwheel.mirror.entries", 100_000);
    private static final int WATCHES = Integer.getInteger("pinwheel.watches", 10_000);
    private static final int CHANGES_PER_SECOND = 1_000;

    @AutoClose
    private static RealEtcdCommand etcd;

    @BeforeAll
    static void start() {
        etcd = RealEtcdCommand.start(V3Clients.VERSION);
    }

    private static EtcdClient client() {
        return EtcdClient.builder()
                .transport(V3Clients.TRANSPORT)
                .endpoints(etcd.endpoints())
                .build();
    }

    @Test // V5
    void largeMirror_followsManyChanges() {
        try (EtcdClient client = client()) {
            client.kv()
                    .putAll(IntStream.range(0, ENTRIES)
                            .mapToObj(i -> Put.of("mirror/" + i, "value " + i))
                            .toList());
            long begun = System.nanoTime();
            try (Mirror mirror = client.kv().mirror(KeyRange.prefix("mirror/"))) {
                long opened = System.nanoTime() - begun;
                assertThat(mirror.entries()).hasSize(ENTRIES);
                AtomicInteger notified = new AtomicInteger();
                mirror.onChange(_ -> notified.incrementAndGet());

                List<Long> delays = change(client.async().kv(), mirror);

                delays.sort(null);
                System.out.printf(
                        "mirror of %,d entries: open after %d ms; includes a write after %d µs (median), %d µs (p99);"
                                + " %,d calls of the listener for %,d changes%n",
                        ENTRIES,
                        TimeUnit.NANOSECONDS.toMillis(opened),
                        delays.get(delays.size() / 2) / 1000,
                        delays.get(delays.size() * 99 / 100) / 1000,
                        notified.get(),
                        10 * CHANGES_PER_SECOND);
                assertThat(mirror.age()).isLessThan(Duration.ofSeconds(20));
            }
        }
    }

    /** Writes for ten seconds, and returns how long some of the writes took to appear in the mirror. */
    @SuppressWarnings("FutureReturnValueIgnored") // The test observes the writes through the mirror.
    private static List<Long> change(AsyncKv kv, Mirror mirror) {
        AtomicReference<WatchPosition> last = new AtomicReference<>();
        List<Long> delays = new ArrayList<>();
        long begun = System.nanoTime();
        for (int i = 0; i < 10 * CHANGES_PER_SECOND; i++) {
            kv.put("mirror/" + i * 7 % ENTRIES, "changed " + i).thenAccept(done -> last.set(done.position()));
            if (i % 100 == 99) {
                long due = begun + i * 1_000_000_000L / CHANGES_PER_SECOND;
                LockSupport.parkNanos(due - System.nanoTime());
                WatchPosition written = last.get();
                if (written != null) {
                    long before = System.nanoTime();
                    mirror.await(written);
                    delays.add(System.nanoTime() - before);
                }
            }
        }
        return delays;
    }

    @Test // V2, W10
    void manyWatches_allReceiveEvents() throws InterruptedException {
        try (EtcdClient client = client()) {
            WatchPosition start = client.kv().put("many", "0").position();
            int threads = Thread.activeCount();
            long heap = heap();
            CountDownLatch first = new CountDownLatch(WATCHES);
            CountDownLatch second = new CountDownLatch(2 * WATCHES);
            long begun = System.nanoTime();
            List<CompletableFuture<Void>> watches = IntStream.range(0, WATCHES)
                    .mapToObj(_ -> client.async().kv().watch(KeyRange.key("many"), WatchOptions.from(start), _ -> {
                        first.countDown();
                        second.countDown();
                    }))
                    .toList();
            client.kv().put("many", "1");
            assertThat(first.await(60, TimeUnit.SECONDS)).isTrue();
            long opened = System.nanoTime() - begun;
            long each = (heap() - heap) / WATCHES;
            long written = System.nanoTime();
            client.kv().put("many", "2");
            assertThat(second.await(60, TimeUnit.SECONDS)).isTrue();
            System.out.printf(
                    "%,d watches: open after %d ms, %d more threads, %d bytes of heap each; an event reaches all after %d ms%n",
                    WATCHES,
                    TimeUnit.NANOSECONDS.toMillis(opened),
                    Thread.activeCount() - threads,
                    each,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - written));
            watches.forEach(watch -> watch.cancel(true));
        }
    }

    private static long heap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
