package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;

/** The keys that the applications share, below {@link View#ROOT}. They are few, so that calls meet. */
final class Keys {

    static final String DATA = "data/";
    static final String BULK = "bulk/";
    static final String SERVICES = "services/";
    static final String QUEUES = "queues/";
    static final String LOCK = QUEUES + "lock";
    static final String ELECTION = QUEUES + "election";

    private Keys() {}

    static String data(int number) {
        return DATA + Math.floorMod(number, 3);
    }

    static String service(int number) {
        return SERVICES + Math.floorMod(number, 2);
    }

    /** Returns a key of other programs below the name of the election. Some look like those of candidates. */
    static String belowElection(int number) {
        return ELECTION + "/" + List.of("1", "abc", "7f/settings", "notes").get(number % 4);
    }

    /** Returns whether a key of the store is one that only calls with {@link Call#parts} may change. */
    static boolean isData(String key) {
        return key.startsWith(View.ROOT + DATA) || key.startsWith(View.ROOT + BULK);
    }

    /** Returns whether an entry of the store is that of a contender for a lock or an election. */
    static boolean isQueued(KeyValue entry) {
        return entry.key().startsWith(View.ROOT + QUEUES) && entry.leaseId() != 0;
    }

    static boolean isService(String key) {
        return key.startsWith(View.ROOT + SERVICES);
    }
}
