package dev.pinwheel.etcd.tests.released;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;

/** An instance of a service that is being updated. It is compiled with old versions, too. */
final class RollingUpdate {
    static final int ROUNDS = 50;
    static final String REGISTERED = "services/reports";
    static final String COUNTER = "counter";

    private RollingUpdate() {}

    /**
     * Registers the instance and does its work, and prints a line after each step. Then runs until its input ends.
     *
     * @param arguments the endpoint, and the name of the instance
     */
    public static void main(String... arguments) throws IOException {
        try (EtcdClient etcd = connect(arguments[0]);
                Leases.Registration _ = register(etcd, arguments[1])) {
            System.out.println("registered");
            work(etcd, arguments[1]);
            System.out.println("done");
            System.in.transferTo(System.out);
        }
    }

    static EtcdClient connect(String endpoint) {
        return Timeouts.forSlowMachine(EtcdClient.builder())
                .transport("jetty")
                .endpoints(endpoint)
                .build();
    }

    static Leases.Registration register(EtcdClient etcd, String name) {
        return etcd.leases().register(Put.of(REGISTERED, name), Timeouts.LONG);
    }

    /** Increments a counter in steps that only a lock keeps together, and leads now and then. */
    static void work(EtcdClient etcd, String name) {
        for (int i = 0; i < ROUNDS; i++) {
            try (Lock lock = etcd.locks().acquire("count")) {
                int count = etcd.kv()
                        .get(COUNTER)
                        .map(KeyValue::value)
                        .map(Integer::parseInt)
                        .orElse(0);
                etcd.kv().guardedBy(lock).exactlyOnce().put(COUNTER, Integer.toString(count + 1));
            }
            try (Elections.Leadership leadership = etcd.elections().campaign("boss", name)) {
                String leader = etcd.elections().leader("boss").orElseThrow();
                if (leadership.isHeld() && !leader.equals(name)) {
                    throw new IllegalStateException(name + " leads, but " + leader + " seems to");
                }
            }
        }
    }
}
