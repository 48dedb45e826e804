package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Opens many watches on one key, writes the key repeatedly, and measures how long each write takes to reach them. */
record WatchMeasurement(CommandLine line, TestCluster cluster, BenchmarkClient client, PrintStream out) {
    private static final String KEY = "/bench/watch";
    private static final int OPEN_SECONDS = 60;

    void run() throws InterruptedException {
        int count = line.concurrencies().get(0);
        long after = cluster.set(KEY, "0");
        long watchersBefore = cluster.watchers();
        FirstCall first = FirstCall.of(client, line.mode(), new Call(Call.Kind.GET, KEY));
        try (OpenWatches watches = OpenWatches.open(client, line.mode(), KEY, after, count)) {
            long watchers = watchersBefore + count;
            writeRepeatedly(watches, watchers, new Results(), line.warmUp());
            awaitWatchers(watchers);
            System.gc();
            long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            long resident = ProcessStatus.residentKb();
            long threads = ProcessStatus.threads();

            Results results = new Results();
            ResourceUsage before = ResourceUsage.now();
            List<Double> last = writeRepeatedly(watches, watchers, results, line.time());
            ResourceUsage usage = ResourceUsage.now().since(before);
            out.println(Report.of(line, Options.nameOf(Op.WATCH), count, results, usage, first)
                    .put("watch_rounds", last.size())
                    .put("watch_last_us_p50", last.isEmpty() ? 0.0 : last.get(last.size() / 2))
                    .put("watch_last_us_max", last.isEmpty() ? 0.0 : last.getLast())
                    .put("parked_rss_kb", resident)
                    .put("parked_heap_b", heap)
                    .put("parked_threads", threads)
                    .put("peak_threads", peakThreads())
                    .toJson());
        }
    }

    /**
     * Writes the key repeatedly. Returns a sorted list of how many microseconds each write took to reach all watches.
     */
    private List<Double> writeRepeatedly(OpenWatches watches, long watchers, Results results, Duration time)
            throws InterruptedException {
        List<Double> last = new ArrayList<>();
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            awaitWatchers(watchers);
            Delivery delivery = watches.expect("w" + System.nanoTime(), results);
            cluster.set(KEY, delivery.value());
            if (!delivery.await()) {
                break; // A watch that has failed would also miss every later write.
            }
            last.add(delivery.lastNanos() / 1e3);
        }
        return last.stream().sorted().toList();
    }

    /**
     * Waits until the servers report the expected number of watchers. The count drops after each event, until the
     * long-polling clients have sent their next requests.
     */
    private void awaitWatchers(long watchers) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(OPEN_SECONDS).toNanos();
        while (cluster.watchers() < watchers) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("the watches were not open after " + OPEN_SECONDS + " s");
            }
            Thread.sleep(5);
        }
    }

    /**
     * Estimates the process's peak thread count. The JVM only tracks the peak for Java threads, so this adds the
     * current number of JVM-internal threads, which is nearly constant.
     */
    private static long peakThreads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return ProcessStatus.threads() - threads.getThreadCount() + threads.getPeakThreadCount();
    }
}
