package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Generates closed-loop load: each worker starts its next call as soon as the previous one completes. */
final class ClosedLoop {
    private static final int DISTANCE = 7_919; // The offset between the workers' starting keys.

    private final BenchmarkClient client;
    private final List<Call> calls;
    private final CountDownLatch working;
    private final LongAdder characters = new LongAdder();
    private volatile Results results = new Results();
    private volatile boolean stopped;

    private ClosedLoop(BenchmarkClient client, List<Call> calls, int workers) {
        this.client = client;
        this.calls = calls;
        this.working = new CountDownLatch(workers);
    }

    static ClosedLoop start(BenchmarkClient client, Mode mode, List<Call> calls, int workers) {
        ClosedLoop loop = new ClosedLoop(client, calls, workers);
        for (int i = 0; i < workers; i++) {
            int worker = i;
            if (mode == Mode.ASYNC) {
                loop.workWithFutures(worker, 0);
            } else {
                mode.startThread(() -> loop.block(worker));
            }
        }
        return loop;
    }

    /** Records all subsequent responses in {@code next}. */
    void countIn(Results next) {
        results = next;
    }

    /** Stops the workers and waits for in-flight calls to complete. */
    void stop() throws InterruptedException {
        stopped = true;
        if (!working.await(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException(working.getCount() + " calls did not end within a minute");
        }
    }

    private void block(int worker) {
        for (long i = 0; !stopped; i++) {
            long begin = System.nanoTime();
            try {
                count(worker, begin, client.call(call(worker, i)), null);
            } catch (RuntimeException failure) {
                count(worker, begin, null, failure);
            }
        }
        working.countDown();
    }

    /**
     * Makes asynchronous calls one after another. Futures that are already complete are handled in a loop, because
     * recursing through their callbacks could overflow the stack.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback counts failures.
    private void workWithFutures(int worker, long first) {
        for (long i = first; !stopped; i++) {
            long begin = System.nanoTime();
            CompletableFuture<KeysResponse> future = client.start(call(worker, i));
            if (!future.isDone()) {
                long next = i + 1;
                future.whenComplete((response, failure) -> {
                    count(worker, begin, response, failure);
                    workWithFutures(worker, next);
                });
                return;
            }
            future.whenComplete((response, failure) -> count(worker, begin, response, failure));
        }
        working.countDown();
    }

    private Call call(int worker, long number) {
        return calls.get((int) (((long) worker * DISTANCE + number) % calls.size()));
    }

    private void count(int worker, long begin, @Nullable KeysResponse response, @Nullable Throwable failure) {
        if (response != null) {
            results.succeeded(worker, System.nanoTime() - begin);
            // Read every value, so that a client gains no advantage from parsing lazily.
            characters.add(characters(response.node()));
        } else if (failure != null) {
            results.failed(client.errorClass(failure));
        }
    }

    private static long characters(Node node) {
        long sum = node.value().length();
        for (Node child : node.nodes()) {
            sum += characters(child);
        }
        return sum;
    }
}
