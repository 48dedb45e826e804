package dev.pinwheel.etcd.benchmarks.driver;

import static java.util.stream.Collectors.joining;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * The v2 fault benchmark. It makes calls at a steady rate, watches a counter and logs every result, while another
 * process stops cluster members.
 */
record FaultLog(CommandLine line, TestCluster cluster, BenchmarkClient client, PrintStream out) {
    private static final String COUNTER = "/bench/counter"; // Another process increments this key.
    private static final String QUEUE = "/bench/q";
    private static final int LAST_CALLS_SECONDS = 30;

    void run() throws InterruptedException {
        cluster.createCounter(COUNTER);
        cluster.createKeys(line.keys(), line.valueSize(), false);
        FirstCall first = FirstCall.of(client, line.mode(), new Call(Call.Kind.GET, TestCluster.key(0)));
        Results results = new Results();
        ResourceUsage before = ResourceUsage.now();
        try (LogLines log = new LogLines(out)) {
            work(results, log);
        }
        ResourceUsage usage = ResourceUsage.now().since(before);
        String ops = line.ops().stream().map(Options::nameOf).collect(joining(","));
        int workers = line.concurrencies().get(0);
        out.println(Report.of(line, ops, workers, results, usage, first).toJson());
    }

    private void work(Results results, LogLines log) throws InterruptedException {
        CounterWatch watch = new CounterWatch(client, COUNTER, results, log);
        List<LongConsumer> steps = new ArrayList<>();
        for (Op op : line.ops()) {
            if (op == Op.WATCH) {
                steps.add(_ -> watch.readAndWatch());
                continue;
            }
            for (int i = 0; i < line.concurrencies().get(0); i++) {
                int worker = i;
                steps.add(number -> call(op, worker, number, results, log));
            }
        }
        AtomicBoolean stopped = new AtomicBoolean();
        CountDownLatch working = new CountDownLatch(steps.size());
        for (LongConsumer step : steps) {
            line.mode().startThread(() -> {
                repeat(step, stopped);
                working.countDown();
            });
        }
        Thread.sleep(line.time());
        stopped.set(true);
        watch.stop();
        // Wait for in-flight calls. Any that outlast this timeout are not logged.
        working.await(LAST_CALLS_SECONDS, TimeUnit.SECONDS);
    }

    /** Runs the step once per period. If a step takes longer than that, the next one starts immediately. */
    private void repeat(LongConsumer step, AtomicBoolean stopped) {
        long due = System.nanoTime();
        for (long number = 0; !stopped.get(); number++) {
            for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
                LockSupport.parkNanos(early);
            }
            due = Math.max(due, System.nanoTime()) + line.period().toNanos();
            step.accept(number);
        }
    }

    private void call(Op op, int worker, long number, Results results, LogLines log) {
        String key = TestCluster.key((int) ((worker + number) % line.keys()));
        String value = Options.nameOf(op) + ProcessHandle.current().pid() + "-" + worker + "-" + number;
        Call call = switch (op) {
            case GET -> new Call(Call.Kind.GET, key);
            case SET -> new Call(Call.Kind.SET, key, value);
            case POST -> new Call(Call.Kind.POST, QUEUE, value);
            case DIR, WATCH -> throw new IllegalArgumentException("no paced calls with " + op);
        };
        LogLines.Entry entry = log.begin(Options.nameOf(op));
        try {
            String result = client.call(call, line.mode() == Mode.ASYNC).node().value();
            results.succeeded(worker, entry.end("ok", result));
        } catch (RuntimeException failure) {
            String errorClass = client.errorClass(failure);
            results.failed(errorClass);
            entry.end(errorClass, call.value());
        }
    }
}
