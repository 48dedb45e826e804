package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FullExecutorTest {

    @Test // E13
    void executorThatRefusesTasks_mirrorLosesNoChange() {
        Executor full = _ -> {
            throw new RejectedExecutionException("full");
        };
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = V3Clients.builder()
                        .endpoints(cluster.endpoints())
                        .callbackExecutor(full)
                        .build();
                Mirror mirror = etcd.kv().mirror(KeyRange.prefix("a"))) {
            AtomicInteger seen = new AtomicInteger();
            mirror.onChange(entries -> seen.set(entries.size()));

            etcd.kv().put("a", "1");

            await().untilAsserted(() -> assertThat(seen).hasValue(1));
        }
    }
}
