package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.junit.jupiter.params.ParameterizedTest;

/** Every transport reports why it could not connect, however its HTTP library wraps the error. */
class RefusedConnectionTest {
    @ParameterizedTest
    @EachTransport
    void get_fromStoppedMembers_reportsTheRefusal(String transport) {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(2);
                EtcdClient client = V3Clients.builder()
                        .transport(transport)
                        .endpoints(etcd.endpoints())
                        .build()) {
            etcd.members().forEach(EmbeddedMember::kill);

            assertThatThrownBy(() -> client.kv().get("k")).hasMessageContaining("Connection refused");
        }
    }
}
