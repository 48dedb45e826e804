package dev.pinwheel.etcd.tests.v3.writes;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Ordinary puts. They show what the same faults do to a client that cannot settle its writes. Thread-safe. */
final class PlainPuts {
    static final String KEYS = "plain/";

    private final AtomicInteger count = new AtomicInteger();

    /** The revision of the store after the client had given up each value. */
    private final Map<String, Long> inDoubt = new ConcurrentHashMap<>();

    /** Writes a value of its own. */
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
                // The cluster has no leader yet.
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
