package dev.pinwheel.etcd.tests.v3.writes;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;

/** Fills a real cluster up to its storage quota, and frees the space again. */
final class Quota {
    private static final String KEYS = "fill/";
    private static final String VALUE = "x".repeat(1 << 20);

    private Quota() {}

    /** Returns the etcd flag that sets the quota to {@code size} MiB. */
    static String option(int size) {
        return "--quota-backend-bytes=" + ((long) size << 20);
    }

    /** Writes until the cluster has no space left. */
    static void reach(EtcdClient client) {
        repeatAfterElection(() -> fill(client));
    }

    private static void fill(EtcdClient client) {
        for (int i = 0; ; i++) {
            try {
                client.kv().put(KEYS + i, VALUE);
            } catch (RefusedException full) {
                assertThat(full.reason()).isEqualTo(Reason.OUT_OF_SPACE);
                return;
            }
        }
    }

    /**
     * Frees the space and disarms the NOSPACE alarm.
     *
     * @param compact an action that compacts the cluster
     */
    static void clear(EtcdClient client, Runnable compact) {
        repeatAfterElection(() -> client.kv().delete(Delete.prefix(KEYS)));
        compact.run();
        client.endpoints().forEach(client.maintenance()::defragment);
        client.maintenance().alarms().forEach(client.maintenance()::disarm);
    }

    /**
     * Retries the writes until they succeed. Large writes can delay heartbeats and trigger an election, which fails the
     * write in flight.
     */
    private static void repeatAfterElection(ThrowingRunnable writes) {
        await().atMost(Duration.ofMinutes(5))
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(ClusterException.class)
                .untilAsserted(writes);
    }
}
