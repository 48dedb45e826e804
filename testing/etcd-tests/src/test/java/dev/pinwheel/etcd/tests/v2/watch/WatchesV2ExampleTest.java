package dev.pinwheel.etcd.tests.v2.watch;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.examples.WatchesV2Example;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchesV2ExampleTest {

    @Test
    void example_resumesAtLastPosition(@TempDir Path dir) throws IOException, InterruptedException { // W11
        Path stored = dir.resolve("position");
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdV2Client etcd =
                        Transports.client().endpoints(cluster.endpoints()).build()) {
            KeysResponse before = etcd.keys().set("/services/a", "1");
            Files.writeString(stored, new WatchPosition(ApiVersion.V2, before.clusterId(), before.index()).toString());
            follow(etcd, stored, etcd.keys().set("/services/a", "2"));

            follow(etcd, stored, etcd.keys().set("/services/b", "written between two runs"));
        }
    }

    private static void follow(EtcdV2Client etcd, Path stored, KeysResponse change) throws InterruptedException {
        Thread thread = new Thread(
                () -> {
                    try {
                        WatchesV2Example.follow(etcd, stored);
                    } catch (CallCancelledException interrupted) {
                        // Expected: the test stops the example by interrupting it.
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                "example");
        thread.start();
        await().until(() -> Files.readString(stored).endsWith("@" + change.index()));
        thread.interrupt();
        thread.join();
    }
}
