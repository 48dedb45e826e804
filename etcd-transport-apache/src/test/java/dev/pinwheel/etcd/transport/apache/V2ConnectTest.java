package dev.pinwheel.etcd.transport.apache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import org.junit.jupiter.api.Test;

/** {@code connect} discovers its transport, so this test lives in a module with exactly one on the class path. */
class V2ConnectTest {
    @Test
    void connect_findsTheTransport_andUsesTheEndpoint() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdV2Client etcd =
                        EtcdV2Client.connect(cluster.endpoints().get(0).toString())) {
            etcd.keys().set("/key", "value");

            assertThat(etcd.keys().get("/key").node().value()).isEqualTo("value");
            assertThat(etcd.endpoints()).isEqualTo(cluster.endpoints());
        }
    }
}
