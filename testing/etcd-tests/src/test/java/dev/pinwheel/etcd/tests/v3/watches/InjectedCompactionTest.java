package dev.pinwheel.etcd.tests.v3.watches;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code Fault.compactedWatch}, which lets users simulate a compaction on the embedded cluster. */
class InjectedCompactionTest {

    /** The fault must hit the application's watch, not the progress request or ping that the client sends first. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void compactedWatch_hitsTheWatchOfTheApplication(boolean isResumed) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = V3Clients.builder()
                        .endpoints(List.of(cluster.members().get(0).uri()))
                        .build()) {
            cluster.faults()
                    .next(1)
                    .matching(Requests.path("/etcdserverpb.Watch/Watch"))
                    .inject(Fault.compactedWatch(7));
            WatchOptions options = isResumed ? WatchOptions.after(1) : WatchOptions.fromNow();
            try (Watcher watcher = etcd.kv().watch(KeyRange.all(), options)) {
                assertThatThrownBy(() -> watcher.next(Duration.ofSeconds(20))).isInstanceOf(WatchGapException.class);
            }
        }
    }
}
