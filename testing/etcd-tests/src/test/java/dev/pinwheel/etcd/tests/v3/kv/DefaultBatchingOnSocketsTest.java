package dev.pinwheel.etcd.tests.v3.kv;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that gets which are batched by default fail one by one, like single gets (K8.3). */
class DefaultBatchingOnSocketsTest {
    private static final int GETS = 100;

    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @Test
    void faultOnRange_hitsOnlyTheGetThatItMatches() {
        try (EtcdClient etcd =
                V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            awaitBatching(etcd);
            Injection fault = cluster.faults()
                    .next(1)
                    .matching(Requests.path("/etcdserverpb.KV/Range").withParameter("key", "k70"))
                    .inject(Fault.status(14, "etcdserver: request timed out"));

            Map<Integer, Throwable> failures = failures(etcd, "k70");

            assertThat(fault.hits()).isOne();
            assertThat(failures).containsOnlyKeys(70);
            assertThat(failures.get(70)).isInstanceOf(ClusterException.class);
        }
    }

    @Test
    void deniedKey_failsOnlyItsOwnGet() {
        try (EtcdClient root =
                V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            for (String user : List.of("root", "app")) {
                root.auth().roles().add(user);
                root.auth().users().add(user, "secret");
                root.auth().users().grant(user, user);
            }
            root.auth().roles().grant("app", PermissionType.READ, KeyRange.prefix("k"));
            root.auth().enable();
        }
        try (EtcdClient etcd = V3Clients.builder()
                .endpoints(cluster.endpoints())
                .credentials("app", "secret")
                .build()) {
            awaitBatching(etcd);

            Map<Integer, Throwable> failures = failures(etcd, "denied");

            assertThat(failures).containsOnlyKeys(70);
            assertThat(failures.get(70)).isInstanceOf(RefusedException.class).hasMessageContaining("get \"denied\"");
        }
    }

    private void awaitBatching(EtcdClient etcd) {
        await().until(() -> {
            assertThat(failures(etcd, "k70")).isEmpty();
            return !cluster.journal()
                    .entries(Requests.path("/etcdserverpb.KV/Txn"))
                    .isEmpty();
        });
    }

    /** Runs concurrent gets, of which number 70 reads {@code key}, and returns the failures by number. */
    private static Map<Integer, Throwable> failures(EtcdClient etcd, String key) {
        var gets = IntStream.range(0, GETS)
                .mapToObj(i -> etcd.async().kv().get(i == 70 ? key : "k" + i))
                .toList();
        Map<Integer, Throwable> failures = new TreeMap<>();
        for (int i = 0; i < GETS; i++) {
            Throwable failure = gets.get(i).handle((entry, thrown) -> thrown).join();
            if (failure != null) {
                failures.put(i, failure);
            }
        }
        return failures;
    }
}
