package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.core.ConditionFactory;

/** Simulates an application that holds a watch, a lease and a lock during a network fault. */
record Application(EtcdClient client, Watcher watcher, Lease lease, Lock lock) {
    static final Duration TTL = Duration.ofSeconds(15);

    /** A generous recovery timeout for busy machines. {@code bin/bench-v3 faults} measures actual recovery times. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Opens the watch, the lease and the lock. Closing the client closes all three. */
    static Application start(EtcdClient client) {
        eventually().until(() -> client.kv().get("first").isEmpty());
        Application started = new Application(
                client,
                client.kv().watch(KeyRange.prefix("watched/")),
                client.leases().grant(TTL),
                client.locks().withTtl(TTL).acquire("job"));
        started.assertWatchDelivers(client);
        return started;
    }

    /** Polls a condition, ignoring calls that fail because the cluster is unreachable or slow. */
    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(e -> e instanceof ClusterException || e instanceof DeadlineExceededException);
    }

    /**
     * Checks that the watch and the lease renewals recover on their own, and then that calls work. Call this right
     * after injecting a fault. Recovery must finish before the leases expire, so tag the test {@code real-time}.
     *
     * @param direct a second client for the same cluster, unaffected by the fault
     */
    void assertCarriesOn(EtcdClient direct) {
        long fault = System.nanoTime();
        String key = assertWatchDelivers(direct);
        List<Long> leases = direct.leases().list();
        assertThat(leases).contains(lease.id());
        for (long id : leases) {
            eventually().alias("a renewal").until(() -> isRenewedSince(fault, direct, id));
        }
        eventually().until(() -> client.kv().get(key).map(KeyValue::value).isPresent());
        assertWatchDelivers(client);
        assertThat(lease.isAlive()).as("the lease is alive").isTrue();
        assertThat(lock.isHeld()).as("the lock is held").isTrue();
    }

    private static boolean isRenewedSince(long fault, EtcdClient direct, long id) {
        Duration since = Duration.ofNanos(System.nanoTime() - fault);
        return direct.leases().times(id).remaining().plus(since).compareTo(TTL.plusSeconds(1)) > 0;
    }

    /** Writes a new key, checks that the watch delivers it next, and returns the key. */
    String assertWatchDelivers(EtcdClient writer) {
        String key = "watched/" + UUID.randomUUID();
        writer.withDeadline(TIMEOUT).kv().exactlyOnce().put(key, "");
        assertThat(watcher.next(TIMEOUT).map(event -> ((WatchEvent.Put) event).key()))
                .as("the next event")
                .contains(key);
        return key;
    }
}
