package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import dev.pinwheel.etcd.benchmarks.client.Call;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Workers that each start the next call when they have the response to the last one. */
final class ClosedLoop {
    private static final int DISTANCE = 7_919; // Workers start with different keys.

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

    /** Replaces the results: responses count in {@code next} from now on. */
    void countIn(Results next) {
        results = next;
    }

    /** Starts no more calls, and waits for those in flight. */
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
            } catch (IOException | RuntimeException failure) {
                count(worker, begin, null, failure);
            }
        }
        working.countDown();
    }

    /** Continues in this loop while futures are complete at once; recursion would then overflow the stack. */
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
            characters.add(characters(response.node())); // A client that parses values late pays for it here.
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
