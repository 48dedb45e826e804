package dev.pinwheel.etcd.benchmarks.driver;

import dev.pinwheel.etcd.benchmarks.client.BenchmarkClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A group of watches on one key. They report their events to the {@link Delivery} that tracks the latest write. */
final class OpenWatches implements AutoCloseable {
    private final BenchmarkClient client;
    private final int count;
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();
    private volatile Delivery delivery;
    private volatile boolean closed;

    private OpenWatches(BenchmarkClient client, int count) {
        this.client = client;
        this.count = count;
        this.delivery = new Delivery("", 0, new Results());
    }

    static OpenWatches open(BenchmarkClient client, Mode mode, String key, long after, int count) {
        OpenWatches watches = new OpenWatches(client, count);
        for (int i = 0; i < count; i++) {
            int number = i;
            if (mode == Mode.ASYNC) {
                watches.closers.add(client.subscribe(
                        key, after, node -> watches.delivery.received(number, node.value()), watches::ended));
            } else {
                mode.startThread(() -> watches.read(number, key, after));
            }
        }
        return watches;
    }

    /** Starts tracking the delivery of a value that is about to be written. */
    Delivery expect(String value, Results results) {
        Delivery next = new Delivery(value, count, results);
        delivery = next;
        return next;
    }

    @Override
    public void close() {
        closed = true;
        closers.forEach(Runnable::run);
    }

    private void read(int number, String key, long after) {
        try (BenchmarkClient.Watch watch = client.watch(key, after)) {
            closers.add(watch::close);
            while (!closed) {
                String value = watch.next().value();
                // Read the delivery field after next() returns, because it may be replaced while next() blocks.
                delivery.received(number, value);
            }
        } catch (RuntimeException failure) {
            ended(failure);
        }
    }

    private void ended(Throwable failure) {
        if (!closed) {
            delivery.failed(client.errorClass(failure));
        }
    }
}
