package dev.pinwheel.etcd.tests.v3.writes;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes ordinary puts, to show how the same faults affect writes that are not exactly-once. Thread-safe. */
final class PlainPuts {
    static final String KEYS = "plain/";

    private final AtomicInteger count = new AtomicInteger();

    /** For each put with an unknown outcome, maps its value to the store's revision just after the client gave up. */
    private final Map<String, Long> inDoubt = new ConcurrentHashMap<>();

    /** Writes {@code value}, which must be unique, and records it if the outcome is unknown. */
    void put(EtcdClient client, EtcdClient observer, String value) {
        count.incrementAndGet();
        try {
            client.kv().put(KEYS + value, value);
        } catch (EtcdException failure) {
            if (failure.outcome() == Outcome.UNKNOWN) {
                inDoubt.put(value, revision(observer));
            }
        }
    }

    private static long revision(EtcdClient observer) {
        while (true) {
            try {
                return observer.kv().get(Get.key(KEYS)).header().revision();
            } catch (EtcdException repeated) {
                // Retry until the cluster has a leader again.
            }
        }
    }

    void report(Map<String, Long> history) {
        long applied = inDoubt.keySet().stream().filter(history::containsKey).count();
        long late = inDoubt.entrySet().stream()
                .filter(given -> history.getOrDefault(given.getKey(), 0L) > given.getValue())
                .count();
        System.out.println("ordinary puts beside them: " + count + ", " + inDoubt.size() + " with unknown outcome, "
                + applied + " of these applied, " + late + " of them after the client had given up");
    }
}
