package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Txn;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests calls through {@code etcd grpc-proxy}, which changes gRPC status codes and forwards an auth token only from the
 * {@code token} header.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class CallsThroughProxyTest {

    @Test // K2
    void loginAndRefusals_arePassedOn() {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                GrpcProxy proxy = GrpcProxy.start(etcd.endpoints());
                EtcdClient root = client(proxy, "root", "root")) {
            root.kv().put("a", "1");
            assertThat(root.kv().get("a").map(KeyValue::value)).contains("1");
            root.auth().users().add("ann", "secret");
            try (EtcdClient ann = client(proxy, "ann", "secret")) {
                assertRefused(ann, Reason.PERMISSION_DENIED);
            }
            try (EtcdClient stranger = client(proxy, "ann", "wrong")) {
                assertRefused(stranger, Reason.WRONG_PASSWORD);
            }
        }
    }

    @Test // F16
    void monotonicRead_ofAStaleResultCachedFromATransaction_fails() {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION);
                GrpcProxy proxy = GrpcProxy.start(etcd.endpoints());
                EtcdClient direct =
                        V3Clients.builder().endpoints(etcd.endpoints()).build();
                EtcdClient reader = V3Clients.builder()
                        .endpoints(proxy.endpoint().toString())
                        .monotonicReads()
                        .build()) {
            direct.kv().put("a", "old");
            // The proxy caches the result, just like that of a batched get.
            var _ = reader.kv().commit(Txn.when().then(Get.key("a")));
            direct.kv().put("a", "new");
            reader.kv().get("other");

            assertThatThrownBy(() -> reader.kv().get(Get.key("a").serializable()))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("stale response");
        }
    }

    private static EtcdClient client(GrpcProxy proxy, String user, String password) {
        return V3Clients.builder()
                .endpoints(proxy.endpoint().toString())
                .credentials(user, password)
                .build();
    }

    private static void assertRefused(EtcdClient client, Reason reason) {
        assertThatThrownBy(() -> client.kv().put("a", "2"))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
