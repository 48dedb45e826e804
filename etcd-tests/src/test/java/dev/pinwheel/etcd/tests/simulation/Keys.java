package dev.pinwheel.etcd.tests.simulation;

/** The keys that the applications share, below {@link View#ROOT}. They are few, so that calls meet. */
final class Keys {

    static final String DATA = "data/";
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

    /** Returns whether a key of the store is that of a contender for a lock or an election. */
    static boolean isQueued(String key) {
        return key.startsWith(View.ROOT + QUEUES);
    }

    static boolean isService(String key) {
        return key.startsWith(View.ROOT + SERVICES);
    }
}
