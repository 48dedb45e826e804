package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The age of a mirror when its reads reach another history than its stream. */
@Timeout(60)
class MirrorAgeTest {
    private static final long CLUSTER = 7;
    private static final Duration ABOVE_THE_INTERVAL = Duration.ofSeconds(8);
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    private final ScriptedEtcd etcd = new ScriptedEtcd();
    private final EtcdClient client = ScriptedWatches.patient(etcd).build();

    @AfterEach
    void close() {
        client.close();
    }

    private static Reaction emptyStore(long cluster, long revision) {
        return new Reaction.Grpc(FakeWatches.nothingFound(cluster, revision), Headers.of("grpc-status", "0"));
    }

    private Mirror mirrorAt(long revision) throws InterruptedException {
        etcd.then(snapshot -> emptyStore(CLUSTER, revision));
        Mirror mirror = client.kv().mirror(KeyRange.key("a"));
        requested(etcd).send(created(FIRST, revision));
        return mirror;
    }

    @ParameterizedTest // V5
    @CsvSource({"9, 5", "7, 4"})
    @Tag("full") // Waits for a confirmation.
    void otherOrRestoredCluster_confirmsNothing(long cluster, long revision) throws InterruptedException {
        try (Mirror mirror = mirrorAt(5)) {
            etcd.transport().onAny(read -> emptyStore(cluster, revision));
            await().atMost(PATIENCE).until(() -> mirror.age().compareTo(ABOVE_THE_INTERVAL) > 0);
        }
    }

    @Test // V5
    @Tag("slow") // Waits for two confirmations.
    void restoreDuringAConfirmation_doesNotStopLaterOnes() throws InterruptedException {
        try (Mirror mirror = mirrorAt(1)) {
            long opened = System.nanoTime();
            etcd.then(confirmation -> emptyStore(CLUSTER, 1000)); // All later reads find revision 1.
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(mirror.age().plusSeconds(1))
                            .isLessThan(Duration.ofNanos(System.nanoTime() - opened)));
        }
    }
}
