package dev.pinwheel.etcd.tests.heap;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fills the heap of a client in another JVM. To try other amounts of free memory, pass {@code -Drooms="300 500"}. */
@Tag("programs")
class FullHeapTest {
    @AutoClose
    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);

    @ParameterizedTest // V1
    @CsvSource({
        "watcher, 400 700",
        "consumer, 400 700",
        "onChange, 400 700",
        "onKeyChanges, 400 700",
        "observer, 400 700",
        "v2, 800 1600 0"
    })
    void changeThatArrivesWhileTheHeapIsFull_isDeliveredOrEndsTheWatch(String scenario, String rooms) {
        run(scenario, rooms);
    }

    @Test // L1
    void leaseThatRunsOutWhileTheHeapIsFull_isReportedAfterwards() {
        run("timers", "100");
    }

    @Test // TC5
    void transactionWhoseEntriesDoNotFit_failsWithOutcomeUnknown() {
        try (EtcdClient client = V3Clients.builder().endpoints(etcd.endpoints()).build()) {
            client.kv()
                    .putAll(IntStream.range(0, 2_000)
                            .mapToObj(i -> Put.of("e" + i, "v"))
                            .toList());
        }
        run("decoding", "0");
    }

    private void run(String scenario, String rooms) {
        // Without thread-local buffers or leftover garbage, the free memory is exactly what the program leaves.
        ChildJvm.of(FullHeapProgram.class)
                .options("-Xmx24m", "-XX:+UseSerialGC", "-XX:-UseTLAB", "-XX:MarkSweepDeadRatio=0")
                .arguments(etcd.endpoints().get(0).toString(), scenario)
                .arguments(System.getProperty("rooms", rooms).split(" ", -1))
                .run();
    }
}
