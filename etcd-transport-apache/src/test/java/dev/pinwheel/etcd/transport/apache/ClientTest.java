package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.transport.apache.ApacheFixtures.LONG_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Smoke tests for the v2 and v3 clients on this transport, against an embedded etcd member. */
class ClientTest {
    @AutoClose
    private final EmbeddedEtcd etcd =
            EmbeddedEtcd.builder().members(1).requestTimeout(LONG_TIMEOUT).start();

    @Test
    void v3OverGrpc_writesReadsAndWatches() throws Exception {
        try (EtcdClient client = configured(EtcdClient.builder()).build();
                Watcher watcher = client.kv().watch(KeyRange.prefix("key"), WatchOptions.fromSnapshot())) {
            assertThat(watcher.next(LONG_TIMEOUT)).containsInstanceOf(WatchEvent.Snapshot.class);

            client.kv().put("key", "value");

            assertThat(client.kv().get("key").orElseThrow().value()).isEqualTo("value");
            assertThat(client.async().kv().get("missing").get()).isEmpty();
            assertThat(watcher.next(LONG_TIMEOUT).orElseThrow())
                    .isInstanceOfSatisfying(
                            WatchEvent.Put.class,
                            put -> assertThat(put.entry().value()).isEqualTo("value"));
        }
    }

    @Test
    void v2OverHttp1_writesAndReads() throws Exception {
        try (EtcdV2Client client = configured(EtcdV2Client.builder()).build()) {
            client.keys().set("/key", "value");

            assertThat(client.keys().get("/key").node().value()).isEqualTo("value");
            assertThat(client.async().keys().get("/key").get().node().value()).isEqualTo("value");
        }
    }

    private <B extends ClientBuilder<B, ?>> B configured(B builder) {
        return builder.endpoints(etcd.endpoints())
                .transport(new ApacheTransportFactory())
                .transportOptions(options -> options.connectTimeout(LONG_TIMEOUT))
                .deadline(LONG_TIMEOUT.multipliedBy(2))
                .responseTimeout(LONG_TIMEOUT)
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO);
    }
}
