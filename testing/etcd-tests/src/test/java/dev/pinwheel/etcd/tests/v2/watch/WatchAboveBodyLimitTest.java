package dev.pinwheel.etcd.tests.v2.watch;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.time.Duration;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class WatchAboveBodyLimitTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oversizedEventOrSnapshot_warnsOnce_untilTheWatchHasRecovered(boolean isSnapshot) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
                ClientLog log = new ClientLog(Level.FINE);
                EtcdV2Client writer = clientOf(etcd).build();
                EtcdV2Client client = clientOf(etcd).bodyLimit(1_000).build()) {
            long start = writer.keys().set("/large", "small").index();
            writer.keys().set("/large", "x".repeat(2_000));
            if (isSnapshot) {
                clearHistory(writer);
            }

            try (Watcher watcher =
                    client.keys().watcher("/large", WatchOptions.after(start).withOnGap(OnGap.RESYNC))) {
                // Each failed attempt also logs a debug line.
                await().until(() -> log.lines().stream()
                                .filter(line -> line.contains("body limit"))
                                .count()
                        > 3);
                writer.keys().set("/large", "small");
                if (!isSnapshot) {
                    clearHistory(writer);
                }

                assertThat(watcher.next(Duration.ofSeconds(30))).containsInstanceOf(WatchEvent.Gap.class);
                assertThat(log.warningsContaining("is stuck"))
                        .singleElement()
                        .asString()
                        .contains("/large", "body limit of 1000 bytes");

                writer.keys().set("/large", "x".repeat(2_000));

                await().until(() -> {
                    var _ = watcher.next(Duration.ofMillis(50)); // The watch polls only on demand.
                    return log.warningsContaining("is stuck").size() == 2;
                });
            }
        }
    }

    private static EtcdV2Client.Builder clientOf(EmbeddedEtcd etcd) {
        return Timeouts.steady(EtcdV2Client.builder()).transport("okhttp").endpoints(etcd.endpoints());
    }

    private static void clearHistory(EtcdV2Client writer) {
        for (int i = 0; i < 1_001; i++) {
            writer.keys().set("/other", "x");
        }
    }
}
