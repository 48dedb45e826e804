package dev.pinwheel.etcd.internal.v3;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.junit.jupiter.api.Test;

/** Tests the advice that the client adds to etcd's error messages. */
class RefusalsTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @Test
    void newMember_whileOneIsDown_advisesToRemoveThatOne() {
        etcd.transport().onAny(_ -> grpcError(14, "etcdserver: unhealthy cluster"));
        try (EtcdClient client = etcd.client()) {
            assertThatThrownBy(() -> client.members().addLearner("http://d:2380"))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("Start or remove any members that are down");
        }
    }
}
