package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.examples.WatchGapExample;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Tests the guide's example that resumes a watch after missed events, without reloading the key range. */
class WatchGapExampleTest {

    @Test // V4
    void cache_isDroppedAtAGap_andFollowsLaterChanges() throws InterruptedException {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
                EtcdClient etcd = connect(cluster.members().get(2));
                EtcdClient others = connect(cluster.members().get(0))) {
            Map<String, String> cache = new ConcurrentHashMap<>(Map.of("users/a", "old", "users/b", "old"));
            Thread example = new Thread(() -> invalidate(etcd, cache), "example");
            example.start();
            try {
                await().until(() -> {
                    others.kv().put("users/a", "new"); // Repeat the write until the watch has started and sees it.
                    return !cache.containsKey("users/a");
                });
                assertThat(cache).containsOnlyKeys("users/b");

                cluster.members().get(2).kill();
                others.kv().put("users/c", "new");
                others.maintenance()
                        .compact(others.kv().put("other", "1").header().revision());
                cluster.members().get(2).restart();
                await().until(cache::isEmpty);

                cache.putAll(Map.of("users/b", "old", "users/c", "new"));
                others.kv().delete("users/c");
                await().untilAsserted(() -> assertThat(cache).containsOnlyKeys("users/b"));
            } finally {
                example.interrupt();
                example.join();
            }
        }
    }

    private static EtcdClient connect(EmbeddedMember member) {
        return V3Clients.builder().endpoints(List.of(member.uri())).build();
    }

    private static void invalidate(EtcdClient etcd, Map<String, String> cache) {
        try {
            WatchGapExample.invalidate(etcd, cache);
        } catch (CallCancelledException interrupted) {
            // Expected: the test stops the example by interrupting it.
        }
    }
}
