package dev.pinwheel.etcd.tests.v3.writes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.tests.support.GatewayCompaction;
import dev.pinwheel.etcd.tests.v3.writes.ReportedOutcomes.Step;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Runs exactly-once writes on several threads, and checks their reported outcomes against the cluster's history. */
final class OnceWriters {
    private static final String DATA = "data/";
    private static final String COUNTS = DATA + "count/";
    private static final String COUNTER = "counter";
    private static final int JOINED = 10;

    private final EtcdClient client;
    private final EtcdClient observer;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final PlainPuts plain = new PlainPuts();
    private final ValueHistory history;
    private final ValueHistory plainHistory;
    private final List<CompletableFuture<?>> threads = new ArrayList<>();
    private volatile boolean isOver;
    private long compactable;
    private long compacted;

    /** {@code client} makes the writes, and {@code observer} reads them back. Call {@link #start} to begin writing. */
    OnceWriters(EtcdClient client, EtcdClient observer) {
        this.client = client;
        this.observer = observer;
        this.history = new ValueHistory(observer, DATA);
        this.plainHistory = new ValueHistory(observer, PlainPuts.KEYS);
    }

    /**
     * Starts the writer threads. Half of them use a short deadline. Every fourth thread makes ordinary puts, for
     * comparison.
     */
    void start(int writers) {
        for (int i = 0; i < writers; i++) {
            int writer = i;
            threads.add(client.async().call(_ -> {
                EtcdClient limited = client.withDeadline(Duration.ofMillis(writer % 2 == 0 ? 10_000 : 800));
                for (int number = 0; !isOver; number++) {
                    if (writer % 4 == 3) {
                        plain.put(limited, observer, writer + "-" + number);
                    } else {
                        write(limited, new Step(writer, number));
                    }
                }
                return writer;
            }));
        }
    }

    int count() {
        return outcomes.count();
    }

    void stop() {
        isOver = true;
        threads.forEach(CompletableFuture::join);
    }

    private void write(EtcdClient limited, Step step) {
        Kv once = limited.kv().exactlyOnce();
        String value = step.writer() + "-" + step.number();
        String shared = DATA + "shared/" + step.number() % 3;
        switch (step.number() % 6) {
            case 0 -> outcomes.write(step, value, () -> revision(once.put(shared, value)));
            case 1 ->
                outcomes.write(
                        step,
                        value,
                        () -> once.putIfAbsent(DATA + "new/" + step.number(), value)
                                ? ReportedOutcomes.APPLIED
                                : ReportedOutcomes.NOT_APPLIED);
            case 2 -> outcomes.write(step, value, () -> eitherBranch(once, value));
            case 3 -> outcomes.write(step, value, () -> increment(once, value));
            case 4 -> joined(limited.async().kv().exactlyOnce().joined(), step, value);
            default -> {
                limited.async().kv().exactlyOnce().put(shared, value).cancel(true);
                outcomes.cancelled(step, value);
            }
        }
    }

    private static long revision(Put.Result written) {
        return written.header().revision();
    }

    private static long eitherBranch(Kv once, String value) {
        return once.commit(Txn.when(Condition.valueIs("switch", "on"))
                        .then(Put.of("switch", "off"), Put.of(DATA + "on", value))
                        .otherwise(Put.of("switch", "on"), Put.of(DATA + "off", value)))
                .header()
                .revision();
    }

    private static long increment(Kv once, String value) {
        once.transact(tx -> {
            int count =
                    tx.get(COUNTER).map(KeyValue::value).map(Integer::parseInt).orElse(0);
            return tx.put(COUNTER, Integer.toString(count + 1)).put(COUNTS + value, value);
        });
        return ReportedOutcomes.APPLIED;
    }

    private void joined(AsyncKv joining, Step step, String value) {
        List<CompletableFuture<Put.Result>> puts = IntStream.range(0, JOINED)
                .mapToObj(i -> joining.put(DATA + "joined/" + step.writer() + "/" + i, value + "-" + i))
                .toList();
        for (int i = 0; i < JOINED; i++) {
            CompletableFuture<Put.Result> put = puts.get(i);
            outcomes.write(step, value + "-" + i, () -> revision(join(put)));
        }
    }

    private static Put.Result join(CompletableFuture<Put.Result> put) {
        try {
            return put.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof EtcdException failure ? failure : failed;
        }
    }

    /**
     * Compacts up to the revision seen by the previous call to this method. Newer history is kept, because clients need
     * it to resolve in-doubt writes.
     */
    void compact(URI endpoint) {
        long before = compactable;
        compactable = readHistory();
        if (before > compacted) { // etcd rejects a second compaction at the same revision.
            GatewayCompaction.compact(endpoint, before);
            compacted = before;
        }
    }

    private long readHistory() {
        long end = observer.kv().get(Get.key("end")).header().revision();
        plainHistory.readTo(end);
        history.readTo(end);
        return end;
    }

    /** Checks the reported outcomes against the cluster's full history. */
    void check() {
        long end = readHistory();
        plain.report(plainHistory.readTo(end));
        outcomes.check(history.readTo(end));
        int counted = observer.kv()
                .get(COUNTER)
                .map(KeyValue::value)
                .map(Integer::parseInt)
                .orElse(0);
        assertThat(observer.kv().scan(Get.prefix(COUNTS)).stream()).hasSize(counted);
    }
}
