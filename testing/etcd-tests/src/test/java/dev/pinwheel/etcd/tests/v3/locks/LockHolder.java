package dev.pinwheel.etcd.tests.v3.locks;

import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * A child process that acquires a lock, prints "held" repeatedly while {@code isHeld()} is true, and then prints
 * "lost".
 */
final class LockHolder {
    private LockHolder() {}

    static Process start(String lock, String... endpoints) throws IOException {
        return ChildJvm.of(LockHolder.class)
                .options("-Detcd.v3.transport=" + V3Clients.TRANSPORT)
                .arguments(lock)
                .arguments(endpoints)
                .command()
                .start();
    }

    /**
     * Runs until the lock is lost.
     *
     * @param arguments the lock name, followed by the endpoints
     */
    public static void main(String... arguments) {
        String[] endpoints = Arrays.copyOfRange(arguments, 1, arguments.length);
        try (EtcdClient client =
                V3Clients.withDefaultTimes().endpoints(endpoints).build()) {
            // Warm up first, because on a busy machine a new JVM's first acquisition can take longer than the 3 s TTL.
            client.locks().withTtl(Duration.ofMinutes(1)).acquire("warm-up").close();
            hold(client, arguments[0]);
        }
    }

    private static void hold(EtcdClient client, String name) {
        try (Lock lock = client.locks().withTtl(Duration.ofSeconds(3)).acquire(name)) {
            while (lock.isHeld()) {
                System.out.println("held");
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            }
            System.out.println("lost");
        }
    }
}
