package dev.pinwheel.etcd.tests.threads;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If the transport's threads are virtual, the client cancels an oversized response from a platform thread, often after
 * the exchange has completed. It must not mistake the body that it has dropped for an empty one.
 */
@EnabledForJreRange(min = JRE.JAVA_21)
class HandedOverCancelTest {
    private static final int LIMIT = 1_000;
    private static final int TRIES = 20;

    @AutoClose
    private final EmbeddedEtcd etcd = EmbeddedEtcd.start(1);

    @ParameterizedTest
    @ValueSource(strings = {"apache", "okhttp", "jetty"})
    void oversizedResponse_failsWithTheBodyLimit(String transport) {
        try (EtcdClient client = Timeouts.steady(EtcdClient.builder())
                .endpoints(etcd.endpoints())
                .transport(transport)
                .transportOptions(options -> options.threads(Virtual.threads()))
                .bodyLimit(LIMIT)
                .build()) {
            client.kv().put("large", "x".repeat(2 * LIMIT));

            for (int i = 0; i < TRIES; i++) {
                assertThatThrownBy(client.async().kv().get("large")::join)
                        .cause()
                        .isInstanceOf(ClusterException.class)
                        .hasMessageContaining("body limit");
            }
        }
    }

    @Test
    void oversizedV2Event_isNotSkipped() throws InterruptedException {
        try (ClientLog log = new ClientLog(Level.WARNING);
                EtcdV2Client writer = v2().build();
                EtcdV2Client client = v2().transportOptions(options -> options.threads(Virtual.threads()))
                        .bodyLimit(LIMIT)
                        .build()) {
            WatchOptions beforeLarge =
                    WatchOptions.after(writer.keys().set("/key", "small").index());
            writer.keys().set("/key", "x".repeat(2 * LIMIT));

            for (int i = 0; i < TRIES; i++) {
                int earlier = i;
                try (Watcher watcher = client.keys().watcher("/key", beforeLarge)) {
                    await().until(() -> log.warningsContaining("is stuck").size() > earlier);
                    assertThat(watcher.next(Duration.ZERO)).isEmpty();
                }
            }
        }
    }

    private EtcdV2Client.Builder v2() {
        return Timeouts.steady(EtcdV2Client.builder()).transport("jetty").endpoints(etcd.endpoints());
    }
}
