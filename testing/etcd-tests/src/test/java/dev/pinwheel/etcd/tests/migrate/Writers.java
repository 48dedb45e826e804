package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Background threads that make about 200 random changes per second to a v2 tree, until closed. */
final class Writers implements AutoCloseable {
    private static final int THREADS = 4;

    private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(THREADS);
    private final List<Future<?>> tasks = new ArrayList<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    Writers(KeysApi keys, int count) {
        for (int seed = 0; seed < THREADS; seed++) {
            Random random = new Random(seed);
            tasks.add(executor.scheduleWithFixedDelay(() -> write(keys, count, random), 0, 20, TimeUnit.MILLISECONDS));
        }
    }

    /** Writes {@code count} keys with 100-byte values, 100 keys per directory. */
    static void fill(EtcdV2Client v2, int count) {
        for (int i = 0; i < count; i += 50) {
            int first = i;
            Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .atMost(Program.LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> IntStream.range(first, first + 50)
                            .mapToObj(n -> v2.async().keys().set(key(n), "%0100d".formatted(n)))
                            .toList()
                            .forEach(CompletableFuture::join));
        }
    }

    void awaitMore(int writes) {
        long goal = written.get() + writes;
        Awaitility.await().atMost(Program.LIMIT).until(() -> written.get() >= goal);
    }

    private static String key(int number) {
        return "/app/d" + number / 100 + "/k" + number;
    }

    private void write(KeysApi keys, int count, Random random) {
        String directory = "/app/work" + random.nextInt(5);
        String value = Long.toString(random.nextLong());
        try {
            switch (random.nextInt(12)) {
                case 0 -> keys.delete(key(random.nextInt(count)));
                case 1 -> keys.delete(directory, DeleteOptions.recursive());
                case 2, 3, 4 -> keys.set(directory + "/sub/" + random.nextInt(10), value);
                case 5, 6 -> keys.createInOrder("/app/queue", value);
                case 7 -> keys.set("/app/_hidden/" + random.nextInt(100), value);
                case 8 ->
                    keys.set("/app/sessions/" + random.nextInt(100), value, SetOptions.ttl(Duration.ofSeconds(1)));
                default -> keys.set(key(random.nextInt(count)), value);
            }
            written.incrementAndGet();
        } catch (EtcdException _) {
            failed.incrementAndGet();
        }
    }

    @Override
    public void close() {
        boolean haveAllRun = tasks.stream().noneMatch(Future::isDone);
        executor.shutdown();
        Awaitility.await().atMost(Program.LIMIT).until(executor::isTerminated);
        System.out.println(written + " writes, and " + failed + " refused or failed");
        assertThat(haveAllRun).isTrue();
    }
}
