package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a mirror's age when its freshness checks reach a different or restored cluster. */
class MirrorAgeTest {
    private static final long CLUSTER = 7;

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = etcd.client();

    @AfterEach
    void close() {
        client.close();
    }

    private static Reaction emptyStore(long cluster, long revision) {
        return new Reaction.Grpc(FakeWatches.nothingFound(cluster, revision), Headers.of("grpc-status", "0"));
    }

    private Mirror mirrorAt(long revision) throws InterruptedException {
        etcd.then(_ -> emptyStore(CLUSTER, revision));
        Mirror mirror = client.kv().mirror(KeyRange.key("a"));
        requested(etcd).send(created(FIRST, revision));
        return mirror;
    }

    @ParameterizedTest // V5
    @CsvSource({"9, 5", "7, 4"})
    void otherOrRestoredCluster_confirmsNothing(long cluster, long revision) throws InterruptedException {
        try (Mirror mirror = mirrorAt(5)) {
            etcd.transport().onAny(_ -> emptyStore(cluster, revision));
            pass(Duration.ofSeconds(25));

            assertThat(mirror.age()).isCloseTo(Duration.ofSeconds(25), Duration.ofMillis(1));
        }
    }

    @Test // V5
    void restoreDuringAConfirmation_doesNotStopLaterOnes() throws InterruptedException {
        try (Mirror mirror = mirrorAt(1)) {
            etcd.then(_ -> emptyStore(CLUSTER, 1000)); // All later reads find revision 1.
            pass(Duration.ofSeconds(12));

            assertThat(mirror.age())
                    .as("since the second confirmation")
                    .isCloseTo(Duration.ofSeconds(2), Duration.ofMillis(1));
        }
    }
}
