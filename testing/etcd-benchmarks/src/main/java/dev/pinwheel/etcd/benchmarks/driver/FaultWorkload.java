package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The v3 fault benchmark. It exercises most of the API on one client while another process stops cluster members. It
 * prints every result to a {@link ResultLog}, and runs until the process is killed.
 */
record FaultWorkload(List<String> endpoints, Settings settings, Variant variant) {
    private static final Duration READ_DEADLINE = Duration.ofSeconds(10);
    private static final Duration EXPERT_DEADLINE = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofSeconds(7);
    private static final Duration SHORT = Duration.ofMillis(200);

    /** How the client is configured. */
    enum Settings {
        /** Only the endpoints are configured. */
        DEFAULT,
        /**
         * Sets a 2 s deadline on every request except plain reads. No other tuning is needed, because by default the
         * client probes its endpoints, retries when it is safe, and requires members to have a leader.
         */
        EXPERT
    }

    /** A task that a thread repeats. */
    interface Step {
        /** Runs one iteration. Iterations are numbered from 0. */
        void run(long number) throws InterruptedException;
    }

    static FaultWorkload of(Options options) {
        return new FaultWorkload(
                options.list("--endpoints", "", CommandLine::endpoint),
                options.parse("--settings", "default", name -> Options.named(Settings.class, name)),
                Variant.of(options));
    }

    void run(PrintStream out) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (EtcdClient client = new ClientSetup(endpoints).connect(Options.nameOf(variant))) {
            startWorkers(client, new ResultLog(out), threads);
            try {
                new CountDownLatch(1).await();
            } finally {
                threads.shutdownNow();
                threads.awaitTermination(READ_DEADLINE.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    private void startWorkers(EtcdClient client, ResultLog log, ExecutorService threads) {
        EtcdClient etcd = settings == Settings.EXPERT ? client.withDeadline(EXPERT_DEADLINE) : client;
        SingleCalls calls = new SingleCalls(client.withDeadline(READ_DEADLINE).kv(), etcd.kv(), log);
        Holders holders = new Holders(etcd, log);
        start(threads, new FeedWatch(etcd.kv(), log), 10);
        start(threads, holders::keepLease, 10);
        start(threads, _ -> holders.holdLock("long", LONG), 10);
        start(threads, _ -> holders.holdLock("short", SHORT), 10);
        start(threads, _ -> calls.get(), 5);
        start(threads, calls::put, 10);
        start(threads, new Counter(etcd.kv(), log), 20);
    }

    private static void start(ExecutorService threads, Step step, long pauseMillis) {
        threads.execute(() -> {
            try {
                for (long number = 0; ; number++) {
                    step.run(number);
                    Thread.sleep(pauseMillis);
                }
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
