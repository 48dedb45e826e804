package dev.pinwheel.etcd.tests.scenarios.watches;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Older etcd versions drop delete events at the compaction revision, so the client must report a gap instead. The test
 * enables authentication, because the client requests the member's version without a token.
 */
class CompactedDeletionTest {

    @ParameterizedTest
    @EnumSource(EtcdVersion.class)
    void deletionAtACompaction_withLogin_isDeliveredOrAGap(EtcdVersion version) {
        World.run(WorldOptions.of(1).withVersion(version).withLogin(true), world -> {
            Kv kv = world.client("a").kv();
            WatchPosition stored = kv.put("keys/a", "1").position();
            world.cluster().delete("keys/a");
            world.cluster().compact();
            kv.put("keys/b", "2");

            Watcher watcher = world.keep(
                    kv.watch(KeyRange.prefix("keys/"), WatchOptions.from(stored).snapshotAfterGap()));

            assertThat(watcher.next(Duration.ofSeconds(5)))
                    .containsInstanceOf(
                            version.isAtLeast(EtcdVersion.V3_6) ? WatchEvent.Delete.class : WatchEvent.Snapshot.class);
        });
    }
}
