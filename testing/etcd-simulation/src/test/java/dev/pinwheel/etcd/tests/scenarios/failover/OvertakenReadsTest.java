package dev.pinwheel.etcd.tests.scenarios.failover;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinwheel.etcd.tests.simulation.world.World;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Responses to concurrent calls can arrive out of order. With monotonic reads, the client must not mistake this for a
 * stale member (F16).
 */
class OvertakenReadsTest {

    @Test
    void monotonicReads_besideWrites_succeedOnOneEndpoint() {
        World.run(WorldOptions.of(1).withMembers(1), world -> {
            AsyncKv kv = world.client("a", EtcdClient.Builder::monotonicReads)
                    .async()
                    .kv();
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                calls.add(kv.put("key", "v" + i));
                calls.add(kv.get("key"));
                world.sleep(Duration.ofNanos(300_000));
            }
            CompletableFuture<Void> all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));

            assertTrue(world.await(all, Duration.ofSeconds(1)));
            all.join();
        });
    }
}
