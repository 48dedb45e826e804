package dev.pinwheel.etcd.testing.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Smoke tests for the v2 and v3 clients on a transport, against an embedded etcd member. */
public abstract class SharedClientTests {
    /** Expires only if something hangs. */
    protected static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final EmbeddedEtcd etcd =
            EmbeddedEtcd.builder().members(1).requestTimeout(LONG_TIMEOUT).start();

    private final TransportFactory factory;

    protected SharedClientTests(TransportFactory factory) {
        this.factory = factory;
    }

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
        assumeTrue(Fixture.speaksHttp1(factory), "the transport supports only HTTP/2");
        try (EtcdV2Client client = configured(EtcdV2Client.builder()).build()) {
            client.keys().set("/key", "value");

            assertThat(client.keys().get("/key").node().value()).isEqualTo("value");
            assertThat(client.async().keys().get("/key").get().node().value()).isEqualTo("value");
        }
    }

    protected final <B extends ClientBuilder<B, ?>> B configured(B builder) {
        return builder.endpoints(etcd.endpoints())
                .transport(factory)
                .transportOptions(options -> options.connectTimeout(LONG_TIMEOUT))
                .deadline(LONG_TIMEOUT.multipliedBy(2))
                .responseTimeout(LONG_TIMEOUT)
                .livenessProbeAfter(Duration.ZERO)
                .quorumProbeInterval(Duration.ZERO);
    }
}
