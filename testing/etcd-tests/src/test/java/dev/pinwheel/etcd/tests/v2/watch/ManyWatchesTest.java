package dev.pinwheel.etcd.tests.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.command.EmbeddedEtcdCommand;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures the threads and heap that one client needs for many watches. The servers run in a separate process. Each
 * watch needs a file descriptor in both processes, so {@code -Dpinwheel.watches=10000} requires {@code ulimit -n
 * 11000}.
 */
@Timeout(300)
@Tag("programs")
class ManyWatchesTest {
    private static final int WATCHES =
            Integer.getInteger("pinwheel.watches", Transports.EVERY_COMBINATION ? 1_000 : 400);
    private static final int EVENTS = 2;
    private static final int MAX_THREADS = 256; // The limit from T7.2, which allows for a thread pool.
    private static final long MAX_HEAP = 48 * 1024; // Bytes per watch, including 32 KiB for its request (T7.3).

    /** Excludes OkHttp, which needs one thread per open request. */
    static List<String> transports() {
        return Transports.EVERY_COMBINATION ? List.of("jetty", "apache") : List.of("jetty");
    }

    private static String[] endpointsOf(ChildProcess servers) {
        return servers.awaitFirstLine("ready ").split(",", -1);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void manyWatches_needFewThreadsAndLittleHeap(String transport) { // W10
        try (ChildProcess servers = ChildJvm.of(EmbeddedEtcdCommand.class)
                        .options("-XX:TieredStopAtLevel=4")
                        .arguments("--members", "3")
                        .start();
                Members members = new Members(transport, endpointsOf(servers));
                EtcdV2Client etcd = EtcdV2Client.builder()
                        .transport(transport)
                        .endpoints(endpointsOf(servers))
                        .responseTimeout(Duration.ofSeconds(20))
                        // Run the non-blocking subscribers inline. On one or two processors, the default executor would
                        // start a thread per event.
                        .callbackExecutor(Runnable::run)
                        .build()) {
            long start = etcd.keys().set("/many", "first").index();
            long heapBefore = usedHeap();

            AtomicInteger delivered = new AtomicInteger();
            List<One> watches = new ArrayList<>();
            Flow.Publisher<WatchEvent> publisher = etcd.async().keys().watch("/many", WatchOptions.after(start));
            for (int i = 0; i < WATCHES; i++) {
                One one = new One(delivered);
                publisher.subscribe(one);
                watches.add(one);
            }
            List<Long> took = IntStream.rangeClosed(1, EVENTS)
                    .mapToObj(i ->
                            deliverToAll(etcd, members, delivered, i * WATCHES).toMillis())
                    .toList();
            members.awaitAllWatches();
            long threads = clientThreads();
            long heap = (usedHeap() - heapBefore) / WATCHES;

            System.out.printf(
                    "%s: %d watches, %d threads of the client, %d bytes of heap for each, one event to all in %s ms%n",
                    transport, WATCHES, threads, heap, took);
            assertThat(threads).isLessThan(MAX_THREADS);
            assertThat(heap).isLessThan(MAX_HEAP);
            assertThat(watches).allMatch(one -> one.failure == null);
        }
    }

    private static Duration deliverToAll(EtcdV2Client etcd, Members members, AtomicInteger delivered, int expected) {
        members.awaitAllWatches();
        long begun = System.nanoTime();
        etcd.keys().set("/many", "to all");
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> delivered.get() >= expected);
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    private static long clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("etcd-"))
                .count();
    }

    private static long usedHeap() {
        System.gc();
        System.gc(); // Collect twice, because some objects are freed only by a second collection.
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /**
     * Counts the watches across all members, using one client per member. A burst of watches can trigger failover,
     * which spreads them over several members (F13).
     */
    private record Members(List<EtcdV2Client> clients) implements AutoCloseable {
        Members(String transport, String... endpoints) {
            this(Arrays.stream(endpoints)
                    .map(one -> EtcdV2Client.builder()
                            .transport(transport)
                            .endpoints(one)
                            .responseTimeout(Duration.ofSeconds(20))
                            .build())
                    .toList());
        }

        void awaitAllWatches() {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> clients.stream()
                                    .mapToLong(one -> one.stats().store().watchers())
                                    .sum()
                            >= WATCHES);
        }

        @Override
        public void close() {
            clients.forEach(EtcdV2Client::close);
        }
    }

    /** A subscriber that counts the events it receives. */
    private static final class One implements Flow.Subscriber<WatchEvent> {
        private final AtomicInteger delivered;
        private volatile @Nullable Throwable failure;

        One(AtomicInteger delivered) {
            this.delivered = delivered;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(WatchEvent event) {
            delivered.incrementAndGet();
        }

        @Override
        public void onError(Throwable reason) {
            failure = reason;
        }

        @Override
        public void onComplete() {
            // A watch never completes.
        }
    }
}
